using Hhs.Model.Settling;
using Hhs.Model.Types.Space;

namespace Hhs.Model;

/// <summary>
/// Explains why an entry, such as a transaction, was rolled back: which conflicting entries won against it, and which rolled-back entries it relied on.
/// </summary>
/// <remarks>
/// <see cref="Explanation.Winners"/> and <see cref="Explanation.Lost"/> define which entries are listed.
/// The lists are only informative, and never affect what is rolled back.
/// </remarks>
internal sealed class Explainer(ReplicatedSpace space, Settlement settlement)
{
    private readonly DagLog _log = space.Scope.Log;
    private readonly ISpaceFormat _format = space.Format;

    public Explanation Explain(Settled<SpaceState> node)
    {
        var entry = _format.EntryAt(node.Entry);
        var payload = _format.PayloadOf(node.Entry);
        var resolved = entry is SpaceEntry.Resolve { Transaction: var number } ? number : (int?)null;
        var transaction = (resolved is { } t ? _format.EntryAt(t) : entry) as SpaceEntry.Transact;
        string action = payload.Text("action") ?? "revoke";   // In a private object, an entry that takes a right away has no contents.
        var explanation = new Explanation(_log.HashOf(node.Entry), action, _format.AuthorOf(node.Entry), node.Verdict, settlement.IsFinal(node.Entry))
        {
            Require = (_format.PayloadOf(resolved ?? node.Entry)["require"] as Literal.Array)?.Items.ToArray() ?? [],
            Operations = entry is SpaceEntry.Resolve { IsRetried: false } ? [] : OperationsOf(entry).ToArray(),
            Transaction = resolved is { } of ? _log.HashOf(of) : null,
            Winners = node.Verdict.IsLive ? Named.None : InOrder(_format.WinnersAgainst(node)),
        };
        return node.Verdict.Reason switch
        {
            SettledReason.NotAllowed(var capability) => explanation with { Winners = InOrder(Barriers(node, entry.Author, capability)) },
            SettledReason.ConditionFails(var index, _) => ExplainCondition(explanation, node, transaction!.Require[index]),
            SettledReason.MemberVoid => explanation with { Lost = InOrder(LostAncestors(node, Touching([.. MembersOf(transaction ?? entry).Where(IsVoid)]))) },
            SettledReason.Inapplicable(var index, _) =>
                explanation with { Lost = InOrder(LostAncestors(node, Touching([OperationsOf(entry).ElementAt(index).Member]))) },
            _ => explanation,
        };

        bool IsVoid(MemberDefinition member) => !settlement.State.Members.ContainsKey(member.Entry);
    }

    private Explanation ExplainCondition(Explanation explanation, Settled<SpaceState> node, SpaceCondition condition)
    {
        MemberDefinition[] members = [.. condition.Members.Distinct()];
        var winners = Rivals(node, members).Where(rival => settlement.Find(rival) is { Verdict.IsLive: true } other && other.Place < node.Place
            && OperationsOf(_format.EntryAt(rival)).Any(op => condition.CanFalsify(settlement.State, op.Member, op.Payload)));
        var barriers = condition.Capabilities.SelectMany(pair => Barriers(node, pair.KeyId, pair.Capability));
        return explanation with { Winners = InOrder(winners.Concat(barriers)), Lost = InOrder(LostAncestors(node, Touching(members))) };
    }

    // Returns the changes to `members` that the author of `node` did not see, as entry numbers. The author did not see concurrent entries.
    // Nor did the author see the effect of earlier entries that were rolled back at that time.
    private IEnumerable<int> Rivals(Settled<SpaceState> node, MemberDefinition[] members)
    {
        var own = _log.VersionOf(node.Entry);
        foreach (var member in members)
        {
            var filter = TagFilter.Of(new Tag(ReplicatedSpace.MemberKey, member.Id));
            foreach (int entry in _log.EntriesBetween(own, settlement.Version, filter))
            {
                if (!_log.Precedes(node.Entry, entry)) yield return entry;
            }
        }
        var touches = Touching(members);
        foreach (int entry in _format.NotLiveAt(node.Entry))
        {
            if (entry != node.Entry && touches(entry)) yield return entry;
        }
    }

    private IEnumerable<int> LostAncestors(Settled<SpaceState> node, Func<int, bool> concerns) =>
        settlement.State.NotLive.Where(entry => entry != node.Entry && _log.Precedes(entry, node.Entry) && concerns(entry));

    private IEnumerable<int> Barriers(Settled<SpaceState> node, string keyId, string capability) =>
        (_format.Authority?.BarriersAgainst(keyId, capability, node.Authority) ?? [])
            .Where(entry => !_log.Precedes(entry, node.Entry) && !_log.Precedes(node.Entry, entry));

    private Func<int, bool> Touching(MemberDefinition[] members) =>
        entry => members.Any(member => member.Entry == entry) || OperationsOf(_format.EntryAt(entry)).Any(op => members.Contains(op.Member));

    private Named InOrder(IEnumerable<int> entries)
    {
        var nodes = entries.Distinct().Select(entry => settlement.Find(entry)!).OrderBy(node => node.Place).ToList();
        if (nodes.Count == 0) return Named.None;
        return new(nodes.Take(Limits.WinnersMax).Select(node => _log.HashOf(node.Entry)).ToArray(), nodes.Count);
    }

    private static IEnumerable<MemberDefinition> MembersOf(SpaceEntry entry) => entry switch
    {
        SpaceEntry.Operation operation => [operation.Target],
        SpaceEntry.Transact transaction => transaction.Members,
        _ => [],
    };

    private IEnumerable<(MemberDefinition Member, Literal.Map Payload)> OperationsOf(SpaceEntry entry) => entry switch
    {
        SpaceEntry.Operation operation => [(operation.Target, operation.Payload)],
        SpaceEntry.Transact transaction => transaction.Ops,
        SpaceEntry.Resolve { IsRetried: true } resolve => OperationsOf(_format.EntryAt(resolve.Transaction)),
        _ => [],
    };
}
