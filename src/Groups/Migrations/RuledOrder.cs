using Hhs.Model.Settling;
using Hhs.Model.Types.Space;

namespace Hhs.Groups;

/// <summary>Connects a space with rules to <see cref="Settler{TState}"/>, which orders the entries as in any other space.</summary>
/// <remarks>
/// A settler needs a fixed answer to whether an entry is a seal, but an appointment can end seals.
/// So each set of appointments has a settler of its own. Source: docs/protocol/ruled-spaces.md#seals.
/// </remarks>
internal sealed class RuledOrder
{
    private readonly ObjectScope _scope;
    private readonly RuledEntryReader _reader;
    private readonly EntryAuthors _authors;
    private readonly RuledVerdicts _verdicts;
    private readonly GroupSpaceState _first;
    private readonly List<(int[] Appointments, Settler<SpaceState> Settler)> _settlers = [];   // The most recently used is last.

    public RuledOrder(ObjectScope scope, RuledEntryReader reader, EntryAuthors authors, MapNames maps, RuleBook firstRules)
    {
        (_scope, _reader, _authors) = (scope, reader, authors);
        _verdicts = new(reader, maps, authors);
        _first = _verdicts.FirstState(firstRules);
        Appointments = new(scope, authors, RankOf);
    }

    public Appointments Appointments { get; }

    public Settler<SpaceState> SettlerAt(DagVersion at)
    {
        int[] appointments = Appointments.In(at);
        int index = _settlers.FindLastIndex(known => known.Appointments.AsSpan().SequenceEqual(appointments));
        var settler = index >= 0 ? _settlers[index].Settler : new(_scope.Log, new SettlingRules(this, appointments)) { States = { ThinsCheckpoints = true } };
        if (index >= 0) _settlers.RemoveAt(index);
        else if (_settlers.Count == SettlersMax) _settlers.RemoveAt(0);
        _settlers.Add((appointments, settler));
        return settler;
    }

    // Revocations come first, so that an entry which knows one is not delayed by it.
    private Rank RankOf(int entry) => Rank.Of(_reader.IsRevocation(entry) ? 0 : 1, _scope.Id, _scope.Log.HashOf(entry));

    private (SettledVerdict Verdict, SpaceState After) Settle(int number, int place, SpaceState? before, DagVersion from)
    {
        if (before is null) return (SettledVerdict.Live, _first);
        if (!HasContents(number)) return (SettledVerdict.Live, before);
        var author = _authors.Of(number, from);
        if (author is null) before = before.WithUnauthorized(number, _authors.DeviceOf(number));
        return _verdicts.Judge(number, author, place, (RuledVerdicts.State)before);
    }

    /// <summary>Returns true if an entry can change the state. Seals, revocations and the first entry cannot.</summary>
    public bool HasContents(int entry)
    {
        if (entry == 0) return false;
        var tags = _scope.Log.TagsOf(entry);
        return tags.Count == 0 || (tags[0] != ReplicatedSpace.SealTag && tags[0] != RuledEntryReader.RevocationTag);
    }

    private sealed class SettlingRules(RuledOrder order, int[] appointments) : ISettlingRules<SpaceState>
    {
        private readonly DagLog _log = order._scope.Log;

        public Rank RankOf(int entry) => order.RankOf(entry);

        public bool IsSeal(int entry) => order.Appointments.IsSeal(entry, appointments);

        public (SettledVerdict Verdict, SpaceState After) Settle(int entry, int place, SpaceState? before, DagVersion authority) =>
            order.Settle(entry, place, before, authority);

        public bool RestsOnAuthority(int entry) => order.HasContents(entry);

        public IEnumerable<int> BarriersBetween(DagVersion one, DagVersion other) =>
            [.. _log.EntriesBetween(one, other, Revocations), .. _log.EntriesBetween(other, one, Revocations)];
    }

    private static readonly TagFilter Revocations = TagFilter.Of(RuledEntryReader.RevocationTag);

    private const int SettlersMax = 3;
}
