using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Settling;
using Hhs.Model.Types;

namespace Hhs.Model.Tests.Dag;

/// <summary>Compares a log that has shared merges with one that lists the predecessors of each entry.</summary>
public sealed class SharedMergeTests
{
    private readonly DagLog _shared = new(), _plain = new();
    private readonly Random _random = new(7);
    private readonly List<(int Link, int[] Entries)> _links = [];

    [Fact]
    public void Shared_merges_change_no_answer_about_the_history()
    {
        Grow(branches: 500, steps: 1500);
        Assert.Contains(_links, each => each.Link < 0 && _shared.Clocks.LazyOf(each.Link) is not null);
        Assert.Equal(_plain.Frontier, _shared.Frontier);
        var maximum = new PredecessorMaximum(_shared, _plain.HistorySizeOf);
        for (int entry = 1; entry < _plain.Count; entry += 3)
        {
            foreach (int other in Pick(20)) Assert.Equal(_plain.Precedes(other, entry), _shared.Precedes(other, entry));
            int[] predecessors = [.. _plain.PrevOf(entry)];
            Assert.Equal(predecessors, _shared.PrevOf(entry).ToArray());
            Assert.Equal(predecessors.Max(_plain.HistorySizeOf), maximum.Of(entry));
            Assert.Equal(_plain.HistorySizeOf(entry) - 1, _shared.HistorySizeOf(_shared.VersionBefore(entry)));
            Assert.Equal(predecessors.Length > 17, _shared.Merges.HasMoreHeads([.. _shared.LinksOf(entry)], 17));
        }
    }

    [Fact]
    public void Shared_merges_change_no_fork_and_no_settled_order()
    {
        Grow(branches: 20, steps: 300);
        Settler<object> shared = new(_shared, new HashOrder(_shared)), plain = new(_plain, new HashOrder(_plain));
        for (int count = 1; count <= _plain.Count; count++)
        {
            int[] prefix = [.. Enumerable.Range(0, count)], one = Pick(2), other = Pick(2);
            Assert.Equal(OrderOf(plain.At(_plain.VersionOf(prefix))), OrderOf(shared.At(_shared.VersionOf(prefix))));
            Assert.Equal(OrderOf(plain.At(_plain.VersionOf(one))), OrderOf(shared.At(_shared.VersionOf(one))));
            Assert.Equal(CommonHeads(_plain), CommonHeads(_shared));
            Assert.True(_plain.Includes(Bound(_plain), _plain.VersionOf(Bound(_shared).Tips)));

            Position CommonHeads(DagLog log) => log.PositionOf(log.Fork(log.VersionOf(one), log.VersionOf(other)).CommonFrontier);
            DagVersion Bound(DagLog log) => ObjectDelta.BoundOf(log, log.VersionOf(one), log.VersionOf(other));
        }
    }

    private void Grow(int branches, int steps)
    {
        Append([], []);
        for (int i = 0; i < branches; i++) Append([0], [0]);
        for (int i = 0; i < steps; i++)
        {
            var chosen = _random.GetItems(_links.ToArray(), _random.Next(1, 7));
            int[] links = _shared.Merges.Reduce(chosen.Select(each => each.Link));
            int[] entries = [.. _plain.MinimalVersionOf(chosen.SelectMany(each => each.Entries)).Tips];
            if (_random.Next(2) == 0) _links.Add((_shared.Merges.Add(links), entries));
            else Append(links, entries);
        }
    }

    private void Append(int[] links, int[] predecessors)
    {
        var hash = ContentHash.Of(BitConverter.GetBytes(_plain.Count));
        _plain.Append(new(hash, _plain.PositionOf(predecessors), hash), []);
        int entry = _shared.AppendOnLinks(hash, links, []);
        _links.Add((entry, [entry]));
    }

    private int[] Pick(int count) => [.. Enumerable.Range(0, count).Select(_ => _random.Next(_plain.Count))];

    private static int[] OrderOf(Settled<object>? last)
    {
        List<int> order = [];
        for (; last is not null; last = last.Before) order.Add(last.Entry);
        return [.. order];
    }

    private sealed class HashOrder(DagLog log) : ISettlingRules<object>
    {
        public Rank RankOf(int entry) => Rank.Of(0, default, log.HashOf(entry));

        public bool IsSeal(int entry) => entry % 50 == 0;

        public (SettledVerdict Verdict, object After) Settle(int entry, int place, object? before, DagVersion authority) => (SettledVerdict.Live, this);

        public bool RestsOnAuthority(int entry) => false;

        public IEnumerable<int> BarriersBetween(DagVersion one, DagVersion other) => [];
    }
}
