using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Settling;
using Hhs.Model.Types.Ruled;
using Hhs.Model.Types.Space;

namespace Hhs.Simulation.Tests.Peers.Ruled;

/// <summary>The space as a device shows it to its user now. The values come from the product.</summary>
internal sealed record ShownSpace(ReplicatedSpace Space, DagVersion At)
{
    public RuledSpace Ruled => RuledSpace.Of(Space)!;

    public Settlement Settlement => field ??= Space.Settle(At);

    public Dictionary<TownItem, Literal.Map> Items => field ??= ItemsAt(At);

    /// <summary>Returns null if the device lacks the space or its first key.</summary>
    public static ShownSpace? Of(LocalObject? copy) =>
        copy?.Replica.Object is not null && copy.ContentsAt(copy.Durable.Version) is (ReplicatedSpace space, { Tips.Length: > 0 } at) ? new(space, at) : null;

    public Dictionary<TownItem, Literal.Map> ItemsAt(DagVersion version) => TownRules.Maps
        .SelectMany(map => Ruled.MapAt(map, version)!.Items.Select(item => KeyValuePair.Create(new TownItem(map, item.Key), item.Value))).ToDictionary();

    /// <summary>Returns a verdict in the words of <see cref="TownJudge"/>.</summary>
    public string VerdictOf(ContentHash entry) => Settlement.VerdictOf(entry) switch
    {
        null => "unknown",
        { IsLive: true } => TownJudge.Live,
        { Reason: SettledReason.RuleFails fails } when TownRules.Reasons.Contains(fails.Reason) => TownJudge.Broken(new(fails.Map, fails.Key), fails.Reason),
        _ => TownJudge.Void,
    };

    /// <summary>Returns a line for each entry and each item, and one for the rest. Devices with the same entries must have the same lines.</summary>
    public string[] Describe() =>
    [
        .. Settlement.Order.Select(entry => $"{entry.Short} {Settlement.VerdictOf(entry)}, final: {Settlement.IsFinal(entry)}"),
        .. Items.Select(item => $"{item.Key} {item.Value}"),
        $"sealer {Ruled.SealerAt(At)}, {Ruled.UnsealedAt(At)} unsealed, {Settlement.OpenCount} open, {Settlement.EquivocationCount} contradictions",
    ];

    /// <summary>Returns the first line of <see cref="Describe"/> that differs, or null.</summary>
    public string? DifferenceTo(ShownSpace other) => Describe().Zip(other.Describe())
        .Where(lines => lines.First != lines.Second).Select(lines => $"'{lines.First}' and '{lines.Second}'").FirstOrDefault();
}
