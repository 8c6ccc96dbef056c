using System.Globalization;
using System.Text.Json.Nodes;
using Akka.Actor;
using Akka.Configuration;
using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Cluster;

namespace Hhs.Node;

/// <summary>The cluster operations that commands and the health endpoint need: starting a node, reading the status, and downing a member.</summary>
internal static class Membership
{
    /// <summary>Returns whether the configuration makes the node part of a cluster.</summary>
    public static bool IsConfigured(Config config) => ClusterNode.IsConfigured(config);

    /// <summary>Starts a cluster node. The task completes when the node listens, which can be before it has joined the cluster.</summary>
    public static Task<HhsNode> StartAsync(HhsSettings settings, Config config)
    {
        // Load the identity file, and fail if it is missing. All nodes of a cluster must share one identity, so this node must not generate its own.
        if (settings.Identity is null && IdentityFile.PathOf(settings) is { } file)
            settings = settings with { Identity = IdentityFile.TryLoad(file) ?? throw NoIdentity(file) };
        return ClusterNode.StartAsync(settings, Bootstrap.IsNeeded(config) ? config.WithFallback(Bootstrap.Defaults) : config);
    }

    /// <summary>Returns the cluster's status, both as the JSON of /cluster/members and as table rows.</summary>
    /// <exception cref="CommandException">The node is not part of a cluster.</exception>
    public static async Task<(JsonObject Json, IReadOnlyList<IReadOnlyList<string>> Rows)> DescribeAsync(HhsNode node)
    {
        if (!IsClustered(node)) throw NotClustered();
        var status = await ClusterStatus.OfAsync(node.System);
        return (Json(status), [.. status.Members.Select(member => (string[])
        [
            $"{member.Address.Host}:{member.Address.Port}", $"{member.Status}", member.Reachable ? "yes" : "NO", Text(member.Shards), Text(member.Objects),
            string.Join(", ", RolesIn(status, member)),
        ])]);
    }

    /// <summary>Returns the ids of the objects that this cluster node hosts.</summary>
    /// <exception cref="CommandException">The node is not part of a cluster, or did not respond in time.</exception>
    public static async Task<IReadOnlyList<ContentHash>> ObjectsAsync(HhsNode node)
    {
        if (!IsClustered(node)) throw NotClustered();
        try
        {
            return await ClusterStatus.ObjectsHereAsync(node.System);
        }
        catch (AskTimeoutException)
        {
            throw new CommandException(ExitCode.Network,
                "the node did not list its objects in time: it is very busy, or has not joined its cluster yet. See 'hhs cluster status', and try again");
        }
    }

    /// <summary>Marks a member that is known to be dead as down, so that the cluster continues without it.</summary>
    public static void Down(HhsNode node, string address)
    {
        if (!IsClustered(node)) throw NotClustered();
        var cluster = Akka.Cluster.Cluster.Get(node.System);
        var members = cluster.State.Members;
        string[] known = [.. members.Select(AddressOf)];
        var member = members.FirstOrDefault(m => AddressOf(m) == address)
            ?? throw CommandException.NotFound($"{address} is not a node of the cluster, which has: {string.Join(", ", known)}");
        cluster.Down(member.Address);

        static string AddressOf(Akka.Cluster.Member member) => $"{member.Address.Host}:{member.Address.Port}";
    }

    /// <summary>Returns a task that completes when the node is removed from its cluster, or when its actor system has terminated.</summary>
    public static Task RemovedAsync(HhsNode node)
    {
        if (!IsClustered(node)) return node.System.WhenTerminated;
        var removed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Akka.Cluster.Cluster.Get(node.System).RegisterOnMemberRemoved(removed.SetResult);
        return Task.WhenAny(removed.Task, node.System.WhenTerminated);
    }

    /// <summary>Returns the reason if the node shut itself down because it is incompatible with the other members; otherwise null.</summary>
    public static string? IncompatibilityReason(HhsNode node) => (CoordinatedShutdown.Get(node.System).ShutdownReason as UnlikeMemberReason)?.Text;

    /// <summary>
    /// Returns the JSON response of /cluster/members, or null if the node is not part of a cluster.
    /// The route is implemented here because the .NET port of Akka.Management lacks it.
    /// </summary>
    public static async Task<string?> MembersAsync(HhsNode node) => IsClustered(node) ? JsonLine.Of(Json(await ClusterStatus.OfAsync(node.System))) : null;

    /// <summary>
    /// Returns the JSON response of /bootstrap/seed-nodes, which tells a new node which members it can join.
    /// Returns null if this node is not in a cluster, or <c>akka.discovery.method</c> is not set.
    /// </summary>
    /// <remarks>
    /// A node that was started with a fixed list of seed nodes responds too. This lets a running cluster switch from fixed seeds to discovery.
    /// </remarks>
    public static string? SeedNodes(HhsNode node) =>
        IsClustered(node) && node.System.Settings.Config.HasPath("akka.discovery.method") ? Bootstrap.SeedNodesOf(node.System) : null;

    private static bool IsClustered(HhsNode node) => node.System.Settings.ProviderClass.Contains("ClusterActorRefProvider", StringComparison.Ordinal);

    private static CommandException NoIdentity(string file) => CommandException.NotFound(
        $"{file} is not there. All nodes of a cluster share one identity. Make it once with 'hhs id'. Then copy it to each node, or set hhs.identity-file");

    private static CommandException NotClustered() =>
        CommandException.NotFound("the running node is not in a cluster: set hhs.cluster.listen and hhs.cluster.seeds");

    private static JsonObject Json(ClusterStatus status) => new()
    {
        ["selfNode"] = $"{status.Self}",
        ["members"] = JsonLine.Array(status.Members, m => new JsonObject
        {
            ["node"] = $"{m.Address}",
            ["nodeUid"] = m.Uid.ToString(CultureInfo.InvariantCulture),
            ["status"] = $"{m.Status}",
            ["roles"] = JsonLine.Array(m.Roles, r => r),
            ["shards"] = m.Shards,
            ["objects"] = m.Objects,
        }),
        ["unreachable"] = JsonLine.Array(status.Members.Where(m => !m.Reachable), m => new JsonObject
        {
            ["node"] = $"{m.Address}",
            ["observedBy"] = JsonLine.Array([$"{status.Self}"], a => a),
        }),
        ["leader"] = status.Leader is { } leader ? $"{leader}" : null,
        ["oldest"] = status.Oldest is { } oldest ? $"{oldest}" : null,
    };

    private static IEnumerable<string> RolesIn(ClusterStatus status, ClusterMember member)
    {
        if (member.Address.Equals(status.Self)) yield return "this node";
        if (member.Address.Equals(status.Leader)) yield return "leader";
        if (member.Address.Equals(status.Oldest)) yield return "runs the singletons";
    }

    private static string Text(int? number) => number is { } known ? known.ToString(CultureInfo.InvariantCulture) : "?";
}
