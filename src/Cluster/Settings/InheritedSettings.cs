using Akka.Configuration;

namespace Hhs.Cluster;

/// <summary>Reads Akka's own sections for sharding and singletons, in which apps of <see cref="ClusterNode.Configure"/> also tune Hhs.</summary>
/// <remarks>
/// Timeouts and limits apply, unless the app sets the same key in <c>hhs.cluster</c>.
/// A store, lease or passivation never does, because it may be meant for the app's own regions, and could stop the objects.
/// </remarks>
internal static class InheritedSettings
{
    /// <summary>Returns the app's timeouts and limits, as keys of <c>hhs.cluster</c>.</summary>
    public static Config Tuning(Config config)
    {
        var lines = TuningKeys.Where(key => IsSetOnlyForAkka(config, key)).Select(key => $"{Own}{key} = \"{config.GetString(Shared + key)}\"");
        return lines.Aggregate(Config.Empty, (all, line) => all.WithFallback(line));
    }

    /// <summary>Returns a warning for each setting that the app may have meant for Hhs, but that does not apply.</summary>
    public static IEnumerable<string> Warnings(Config config, string? role)
    {
        foreach (string key in SeparateKeys.Where(key => IsSetOnlyForAkka(config, key)))
        {
            string used = ClusterDefaults.Hhs.GetString(Own + key);
            if (IsSame(used, config.GetString(Shared + key))) continue;
            yield return $"{Shared}{key} does not apply to Hhs, which uses \"{used}\". Set {Own}{key} to change or confirm that";
        }
        if (role is null && IsSetOnlyForAkka(config, "singleton.role"))
            yield return $"{Shared}singleton.role does not apply to Hhs, which uses all members. Set {Own}role to change that";
        foreach (string warning in UnusedLimits(Tuning(config).WithFallback(config))) yield return warning;
    }

    private static IEnumerable<string> UnusedLimits(Config tuned)
    {
        // Akka has two ways to rebalance, each with its own limits. An absolute limit of 0 selects the older one.
        string absolute = tuned.GetString($"{Own}{Strategy}rebalance-absolute-limit");
        string[] unused = absolute == "0" ? ["rebalance-relative-limit"] : ["max-simultaneous-rebalance", "rebalance-threshold"];
        foreach (string key in unused.Select(name => Strategy + name).Where(IsChanged))
        {
            yield return $"{key} has no effect on Hhs, because {Own}{Strategy}rebalance-absolute-limit is {absolute}. "
                + "Akka uses max-simultaneous-rebalance and rebalance-threshold only if you set that to 0, and rebalance-relative-limit only otherwise";
        }
        if (IsChanged(HandOverRetries)) yield return $"{Own}{HandOverRetries} has no effect, because Akka reads only {Shared}{HandOverRetries}";

        bool IsChanged(string key) => tuned.GetString(Own + key) is { } value && !IsSame(value, ClusterDefaults.Hhs.GetString(Own + key));
    }

    private static bool IsSetOnlyForAkka(Config config, string key)
    {
        if (config.GetString(Shared + key) is not { } value) return false;
        if (IsSame(value, ClusterDefaults.Modules.GetString(Shared + key))) return false;
        // The configuration includes our defaults. Only the instance tells such a default from an equal value that the app has set.
        return !config.HasPath(Own + key) || ReferenceEquals(config.GetValue(Own + key), ClusterDefaults.Hhs.GetValue(Own + key));
    }

    private static bool IsSame(string one, string other) => string.Equals(one, other, StringComparison.OrdinalIgnoreCase);

    private const string Own = "hhs.cluster.", Shared = "akka.cluster.";
    private const string Strategy = "sharding.least-shard-allocation-strategy.", HandOverRetries = "singleton.min-number-of-hand-over-retries";

    private static readonly string[] SeparateKeys =
        ["sharding.passivate-idle-entity-after", "sharding.remember-entities", "sharding.state-store-mode", "sharding.use-lease", "singleton.use-lease"];

    private static readonly string[] TuningKeys =
    [
        "sharding.buffer-size",
        "sharding.coordinator-failure-backoff",
        "sharding.coordinator-state.read-majority-plus",
        "sharding.coordinator-state.write-majority-plus",
        "sharding.entity-restart-backoff",
        "sharding.handoff-timeout",
        "sharding.least-shard-allocation-strategy.max-simultaneous-rebalance",
        "sharding.least-shard-allocation-strategy.rebalance-absolute-limit",
        "sharding.least-shard-allocation-strategy.rebalance-relative-limit",
        "sharding.least-shard-allocation-strategy.rebalance-threshold",
        "sharding.rebalance-interval",
        "sharding.retry-interval",
        "sharding.shard-failure-backoff",
        "sharding.shard-region-query-timeout",
        "sharding.shard-start-timeout",
        "sharding.updating-state-timeout",
        "sharding.waiting-for-state-timeout",
        "singleton.hand-over-retry-interval",
    ];
}
