using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Actors.Tests.Patches;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Replicas;
using Device = Hhs.Actors.Tests.Patches.Device;

namespace Hhs.Actors.Tests.Counters;

/// <summary>Random histories of five writers who are parted, merged and killed. One has a part of the map, and one writes as the last release does.</summary>
/// <remarks>The oracle knows no log and no format: only sets of writes, and which of them each writer had seen. An item added again is a count.</remarks>
public sealed class CounterOracleTests
{
    [Theory, Trait("Category", "Long")]
    [InlineData(/* isPrivate */ false, /* first */ 0, /* seeds */ 12)]
    [InlineData(/* isPrivate */ true, /* first */ 100, /* seeds */ 1)]
    public void A_counter_equals_its_last_assignment_plus_all_later_and_concurrent_additions_in_random_histories(bool isPrivate, int first, int seeds)
    {
        foreach (int seed in Enumerable.Range(first, seeds)) new History(seed, isPrivate).Run(steps: 70);
    }

    [Theory, Trait("Category", "Long"), Trait("Category", "Release")]
    [InlineData(/* isPrivate */ false, /* first */ 1_000, /* seeds */ 500)]
    [InlineData(/* isPrivate */ true, /* first */ 10_000, /* seeds */ 30)]
    public void A_counter_equals_its_last_assignment_plus_all_later_and_concurrent_additions_in_many_long_histories(bool isPrivate, int first, int seeds)
    {
        foreach (int seed in Enumerable.Range(first, Edition.Of(seeds, small: seeds / 10))) new History(seed, isPrivate).Run(steps: 150);
    }

    private sealed class Write(ContentHash entry, bool isCount, decimal value, IEnumerable<Write> seen)
    {
        public ContentHash Entry => entry;

        public bool IsCount => isCount;

        public decimal Value => value;

        public HashSet<Write> Seen { get; } = [.. seen];
    }

    // The totals of the counts that stand against one another; the last one is shown.
    private static decimal[] Totals(HashSet<Write> known)
    {
        var counts = known.Where(write => write.IsCount).ToList();
        var last = counts.Where(count => !counts.Any(later => later.Seen.Contains(count))).OrderBy(count => count.Entry).ToList();
        var open = last.Where(count => count == last[^1] || !known.Any(write => write.Seen.Contains(count) && write.Seen.Contains(last[^1])));
        return [.. open.Select(count => count.Value + known.Where(write => !write.IsCount && !count.Seen.Contains(write)).Sum(write => write.Value))];
    }

    private sealed class History
    {
        private readonly int _seed;
        private readonly Random _random;
        private readonly Device[] _shops;
        private readonly HashSet<Write>[] _known;
        private readonly List<(Position Version, decimal Number)> _shown = [];
        private ShopWithPart? _part;
        private HashSet<Write> _knownToPart;
        private int _partOf;   // the shop that has all that the part stands on

        public History(int seed, bool isPrivate)
        {
            (_seed, _random) = (seed, new(seed));
            var first = Shops.Open(isPrivate, seed);
            Write added = new(first.Version[0], isCount: true, 10, []);
            _shops = [first, first.Another(), first.Another(), first.Another()];
            _known = [.. _shops.Select(_ => new HashSet<Write> { added })];
            (_part, _knownToPart) = (isPrivate ? null : new(first), [added]);
        }

        // Some histories have additions alone, and some have no old writer.
        private bool HasCounts => _seed % 3 > 0;

        private bool HasOldWriter => _seed % 3 == 2;

        public void Run(int steps)
        {
            for (int step = 1; step <= steps; step++)
            {
                int who = _random.Next(_shops.Length);
                var before = _shops[who].Version;
                decimal was = Totals(_known[who])[^1];
                Step(who, step);
                Check(who);
                var told = _shops[who].Ask<ObjectMessages.Changed>(new ObjectMessages.Since(new MapMessages.Changes(), before));
                if (told.Change is IReadOnlyList<StoredItem> items) Same(Totals(_known[who])[^1], Assert.Single(items).Properties["Stock"], "changes");
                else Assert.True(was == Totals(_known[who])[^1], $"seed {_seed}: a change is not told");
            }
            if (_part is not null) MeetPart(0);
            Device.Sync(_shops);
            HashSet<Write> all = [.. _known.SelectMany(known => known)];
            foreach (int who in Enumerable.Range(0, _shops.Length))
            {
                _known[who] = all;
                Check(who);
            }
            Assert.Single(_shops.Select(shop => shop.Stock()).Distinct());   // digit by digit
            foreach (var (version, number) in _shown.Where((_, i) => i % 5 == 0).Reverse()) Same(number, _shops[1].Stock(version), "an older version");
        }

        private void Step(int who, int step)
        {
            var (shop, known) = (_shops[who], _known[who]);
            decimal amount = (_random.Next(2) == 0 ? -1 : 1) * _random.Next(1, 500) / (_random.Next(2) == 0 ? 1m : 100m);
            switch (_random.Next(20))
            {
                case < 6:
                    int other = _random.Next(_shops.Length);
                    shop.Pull(_shops[other]);
                    known.UnionWith([.. _known[other]]);
                    break;
                case 6:
                    shop.Restart();
                    break;
                case 7 or 8 when _part is not null:
                    _knownToPart.Add(new(_part.Add(amount), isCount: false, amount, _knownToPart));
                    break;
                case 9 when _part is not null:
                    MeetPart(who);
                    break;
                case > 9 when who == 3 && HasOldWriter:
                    SellAsReleased(shop, known);
                    break;
                case 10 or 11 when HasCounts:
                    known.Add(new(shop.Count(step * 100_000), isCount: true, step * 100_000, known));
                    break;
                case 12 when shop.Conflicts() is [var conflict]:
                    int choice = _random.Next(conflict.Candidates.Count);
                    known.Add(new(shop.Write(new ObjectMessages.Resolve(conflict, choice))[^1], isCount: true, Totals(known)[choice], known));
                    break;
                case 13 when known.Where(write => !write.IsCount).ToList() is [_, ..] additions:
                    var undone = additions[_random.Next(additions.Count)];
                    known.Add(new(Assert.Single(shop.Undo([undone.Entry])), isCount: false, -undone.Value, known));
                    break;
                case 14:
                    shop.Write(Shops.Put(Literal.Map.Of(("Name", "Pen"))));
                    break;
                case 15 when HasCounts:
                    shop.Write(new MapMessages.Remove("pen"));
                    if (step % 2 == 0) shop.Restart();
                    known.Add(new(shop.Replace(Literal.Map.Of(("Name", "Pen"), ("Stock", step * 100_000))), isCount: true, step * 100_000, known));
                    break;
                case 16 when HasCounts:
                    shop.Undo(shop.Write(new MapMessages.Remove("pen")));
                    break;
                default:
                    known.Add(new(shop.Add(amount), isCount: false, amount, known));
                    break;
            }
        }

        private void MeetPart(int who)
        {
            _shops[who].Pull(_shops[_partOf]);
            _shops[who].Pull(_part!.Written);
            _known[who].UnionWith([.. _known[_partOf], .. _knownToPart]);
            (_part, _knownToPart, _partOf) = (new(_shops[who]), [.. _known[who]], who);
        }

        // It reads the last write of the field, and writes a number without an amount.
        private static void SellAsReleased(Device shop, HashSet<Write> known)
        {
            var (added, last) = shop.Look((record, at) =>
                (record.View(at).Value("pen/")!, ConflictWinner.Among(record.View(at).Candidates("pen/Stock"))?.Value));
            decimal number = Number(last ?? 10) - 1;
            known.Add(new(shop.Write(new RecordMessages.Set(("pen/", added), ("pen/Stock", ItemNumber.ToLiteral(number))))[^1], isCount: true, number, known));
        }

        private void Check(int who)
        {
            var (shop, totals) = (_shops[who], Totals(_known[who]));
            Same(totals[^1], shop.Stock(), "the item");
            var fields = shop.Ask<IReadOnlyList<RecordField>>(new RecordMessages.GetFields());
            Same(totals[^1], Assert.Single(StoredItem.From(fields)).Properties["Stock"], "the fields");
            decimal[] rivals = totals.Distinct().Count() > 1 ? totals : [];
            foreach (var listed in (IReadOnlyList<Conflict>[])[shop.Conflicts(), shop.Ask<IReadOnlyList<Conflict>>(new MapMessages.Apart(["pen"]))])
            {
                decimal[] numbers = [.. listed.SelectMany(conflict => conflict.Candidates).Select(candidate => Number(candidate.Value))];
                Assert.True(rivals.SequenceEqual(numbers), $"seed {_seed}: conflicts {string.Join(' ', numbers)}, not {string.Join(' ', rivals)}");
            }
            _shown.Add((shop.Version, totals[^1]));
        }

        private void Same(decimal expected, Literal? shown, string reader) =>
            Assert.True(expected == Number(shown), $"seed {_seed}: {reader}: {shown}, not {expected}");

        private static decimal Number(Literal? shown) =>
            decimal.Parse(shown is Literal.String text ? text.Value : $"{shown}", System.Globalization.CultureInfo.InvariantCulture);
    }
}
