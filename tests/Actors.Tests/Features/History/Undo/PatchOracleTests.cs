using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Patches;

/// <summary>Random histories of five writers who are parted, merged and killed. Each undo is compared with what plain sets of the shown values give.</summary>
/// <remarks>A seed chooses the type, and whether it is nested and private. The keys of private objects are not drawn from it.</remarks>
public sealed class PatchOracleTests
{
    [Theory]
    [Trait("Category", "Long")]
    [InlineData(0, 18)]   // each type, with undos apart and together
    [InlineData(35, 1)]   // private, with all types nested
    [InlineData(1_215, 1)]   // an undo after a restore
    [InlineData(1_513, 1)]   // a move that changes no order
    [InlineData(2_057, 1)]   // another's write has won against the step's
    [InlineData(4_300, 1)]   // an item without a place is moved
    [InlineData(5_153, 1)]   // the removal of an absent field hides another's write
    public void Undo_redo_revert_and_restore_match_a_reference_model_in_random_histories(int first, int count) => Run(first, count);

    [Fact]
    [Trait("Category", "Long")]
    [Trait("Category", "Release")]
    public void Undo_redo_revert_and_restore_match_a_reference_model_in_many_random_histories() => Run(1_000, Edition.Of(3_600, small: 200));

    private static void Run(int first, int count)
    {
        foreach (int seed in Enumerable.Range(first, count))
        {
            var history = new History(seed);
            try
            {
                history.Run();
            }
            catch (Exception failure)
            {
                throw new InvalidOperationException($"seed {seed}:\n{string.Join('\n', history.Trace)}", failure);
            }
        }
    }

    /// <param name="Entries">What it wrote.</param>
    /// <param name="Stretches">What each part showed before and after. There are several where others' writes came in between.</param>
    /// <param name="Before">The version before it.</param>
    /// <param name="After">The version after it.</param>
    private sealed record Step(List<ContentHash> Entries, List<(Shown[] Before, Shown[] After)> Stretches, Position Before, Position After)
    {
        /// <summary>The fields that it removed. One that was absent shows no change, and yet can hide a concurrent write until the undo.</summary>
        public List<(OraclePart Part, string Field)> Removed { get; } = [];
    }

    private sealed class History
    {
        private readonly Random _random;
        private readonly Device[] _devices;
        private readonly List<OraclePart> _parts = [];
        private readonly List<Step>[] _steps = [[], [], [], [], []];
        private readonly HashSet<(OraclePart, string First, string Second)> _order = [];
        private readonly HashSet<OraclePart> _twice = [];
        private readonly bool _undoesApart;

        public History(int seed)
        {
            _random = new(seed);
            bool isPrivate = seed / 9 % 4 == 3, moves = _random.Next(2) == 0;
            _undoesApart = seed / 9 % 2 == 0;
            string? kind = OraclePart.Kinds.ElementAtOrDefault(seed % 9);
            var first = Device.Of(kind is null ? RecordPayloads.Create("all") : OraclePart.Create(kind), isPrivate, seed);
            if (kind is not null) _parts.Add(new(kind, [], _random, moves));
            else
            {
                var inner = first.Write(new RecordMessages.Add("inner", RecordPayloads.Create("inner")))[^1];
                foreach (string each in OraclePart.Kinds)
                {
                    var part = first.Write(new ObjectMessages.Update(inner, new RecordMessages.Add(each, OraclePart.Create(each))))[^1];
                    _parts.Add(new(each, [inner, part], _random, moves));
                }
            }
            foreach (var list in _parts.Where(part => part.Kind == "items")) first.Write(list.Within(new ListMessages.Begin()));
            _devices = [first, .. Enumerable.Range(0, 4).Select(_ => first.Another())];
        }

        public List<string> Trace { get; } = [];

        public void Run()
        {
            for (int turn = 0; turn < 70; turn++)
            {
                int who = _random.Next(_devices.Length);
                switch (_random.Next(20))
                {
                    case < 7: _steps[who].Add(Edit(who, mayPull: true)); break;
                    case < 12: Pull(who); break;
                    case < 16: Together(who, () => Undo(who)); break;
                    case 16: Together(who, () => Revert(who)); break;
                    case 17: Together(who, () => Restore(who)); break;
                    case 18: Together(who, () => UndoAndRedo(who)); break;
                    default: _devices[who].Restart(); break;
                }
            }
            Device.Sync(_devices);
            foreach (var device in _devices.Append(_devices[^1].Another())) AreSame(Read(_devices[0]), Read(device));
        }

        // Elements that come back are new ones. Only if nobody writes beside the old ones meanwhile do all keep one order.
        private void Together(int who, Action undo)
        {
            if (!_undoesApart) Device.Sync(_devices);
            Say(who, "shows");
            undo();
            if (!_undoesApart) Device.Sync(_devices);
        }

        private bool Pull(int who)
        {
            int other = _random.Next(_devices.Length);
            bool isNews = _devices[who].Pull(_devices[other]);
            Say(who, $"pulls from {other}");
            return isNews;
        }

        private Step Edit(int who, bool mayPull)
        {
            var device = _devices[who];
            var step = new Step([], [], device.Version, device.Version);
            var before = Read(device);
            for (int edits = _random.Next(1, 4); edits > 0; edits--)
            {
                var part = _parts[_random.Next(_parts.Count)];
                var commands = part.Edit(device);
                step.Removed.AddRange(commands.SelectMany(RemovedBy).Select(name => (part, name)));
                var written = device.TryWrite(commands);
                Assert.True(written.Refused is null || written.Refused.Why == MapMessages.NothingToDo, $"{written.Refused}");   // an item without a place
                step.Entries.AddRange(written.Admitted);
                Say(who, "edits");
                var after = Read(device);
                if (edits > 1 && !(mayPull && _random.Next(4) == 0 && Pull(who))) continue;
                step.Stretches.Add((before, after));
                before = Read(device);
            }
            return step with { After = device.Version };
        }

        private static IEnumerable<string> RemovedBy(IObjectCommand command) => command switch
        {
            ObjectMessages.Update(_, var inner) => RemovedBy(inner),
            RecordMessages.Remove(var names) => names,
            RegisterMessages.Clear => [""],
            _ => [],
        };

        private void Undo(int who)
        {
            if (_steps[who].Count == 0) return;
            var step = _steps[who][_random.Next(2) == 0 ? _steps[who].Count - 1 : _random.Next(_steps[who].Count)];
            _steps[who].Remove(step);
            Check(step, Patch(who, new PatchMessages.Undo([.. step.Entries.OrderBy(_ => _random.Next())]), step));
        }

        private void Revert(int who)
        {
            if (AnyKnownTo(who) is { } step) Check(step, Patch(who, new PatchMessages.Revert(step.After, step.Before), step));
        }

        private void Restore(int who)
        {
            if (AnyKnownTo(who) is not { } step) return;
            AreSame(step.Stretches[0].After, Patch(who, new PatchMessages.Restore(step.After), step).Stretches[0].After);
            Assert.Empty(_devices[who].Write(new PatchMessages.Restore(step.After)));
        }

        private Step? AnyKnownTo(int who)
        {
            Step[] known = [.. _steps.SelectMany(steps => steps).Where(step => step.Stretches.Count == 1 && _devices[who].Has(step.After))];
            return known.Length == 0 ? null : known[_random.Next(known.Length)];
        }

        private void UndoAndRedo(int who)
        {
            var device = _devices[who];
            Step[] steps = [.. Enumerable.Range(0, _random.Next(1, 5)).Select(_ => Edit(who, mayPull: false))];
            IReadOnlyList<ContentHash>[] latest = [.. steps.Select(step => step.Entries)];
            for (int round = 0; round < 2; round++)
            {
                for (int i = steps.Length - 1; i >= 0; i--) Turn(i, steps[i].Stretches[0].Before);
                for (int i = 0; i < steps.Length; i++) Turn(i, steps[i].Stretches[0].After);
            }

            void Turn(int step, Shown[] expected)
            {
                latest[step] = device.Undo(latest[step]);
                Say(who, $"turns step {step}");
                AreSame(expected, Read(device));
            }
        }

        // A patch is a step like any other: to undo it is to redo.
        private Step Patch(int who, PatchMessages.Patching patch, Step about)
        {
            var device = _devices[who];
            var (version, before) = (device.Version, Read(device));
            var step = new Step([.. device.Write(patch)], [(before, Read(device))], version, device.Version);
            _steps[who].Add(step);
            Say(who, $"{patch.GetType().Name} of {string.Join(", ", about.Stretches.Select(each => $"({Text(each.Before)}) => ({Text(each.After)})"))}");
            return step;
        }

        private void Check(Step step, Step undo)
        {
            foreach (var (i, part) in _parts.Index().Where(part => !_twice.Contains(part.Item)))
            {
                var (now, shown) = (undo.Stretches[0].Before[i], undo.Stretches[0].After[i]);
                var expected = step.Stretches.AsEnumerable().Reverse().Aggregate(now, (so, each) => part.Undone(each.Before[i], each.After[i], so));
                if (part.HasOneOrder) Assert.Equal(now.Elements.Intersect(shown.Elements), shown.Elements.Intersect(now.Elements));
                if (step.Stretches.Count == 1 || part.Kind == "counter") Assert.Equal(Sorted(expected).ToString(), Sorted(shown).ToString());
                else if (part.Kind != "items")
                {
                    // With others' writes in between, what they deleted, too, may stay deleted.
                    var touched = step.Stretches.SelectMany(each => Differing(each.Before[i], each.After[i])).ToHashSet();
                    touched.UnionWith(step.Removed.Where(each => each.Part == part).Select(each => each.Field));
                    var added = step.Stretches.SelectMany(each => each.After[i].Elements.Except(each.Before[i].Elements));
                    Assert.Subset(touched, Differing(now, shown).ToHashSet());
                    Assert.Empty(added.Intersect(shown.Elements));
                }
            }

            static IEnumerable<string> Differing(Shown one, Shown other) => one.Elements.Except(other.Elements).Concat(other.Elements.Except(one.Elements))
                .Concat(one.Values.Keys.Union(other.Values.Keys).Where(name => !Equals(one[name], other[name])));

            static Shown Sorted(Shown shown) => shown with { Elements = [.. shown.Elements.Order(StringComparer.Ordinal)] };
        }

        private Shown[] Read(Device device) => [.. _parts.Select(part => Noted(part, part.Read(device)))];

        private Shown Noted(OraclePart part, Shown shown)
        {
            // Two have brought back the same apart.
            if (shown.HasTwice) _twice.Add(part);
            Assert.False(shown.HasTwice && !_undoesApart, $"something is twice in {shown}");
            if (_undoesApart || !part.HasOneOrder) return shown;
            foreach (var (first, second) in shown.Elements.Zip(shown.Elements.Skip(1)).Concat(shown.Elements.Zip(shown.Elements.Skip(2))))
            {
                _order.Add((part, first, second));
                if (_order.Contains((part, second, first))) Assert.Fail($"{first} and {second} have changed places in {shown}");
            }
            return shown;
        }

        private void Say(int who, string what) => Trace.Add($"{who} {what}: {Text(Read(_devices[who]))}");

        private static void AreSame(Shown[] expected, Shown[] shown) => Assert.Equal(Text(expected), Text(shown));

        private static string Text(Shown[] parts) => string.Join<Shown>(" || ", parts);
    }
}
