using System.Collections.Immutable;
using Hhs.Model.Packing;
using Hhs.Model.Types.Space;

namespace Hhs.Model.Types.Ruled;

/// <summary>Writes a few states of a space with rules to a local snapshot, and restores each when it is first used.</summary>
/// <remarks>Maps are stored by name, because their numbers depend on the order in which a process has met them.</remarks>
internal sealed class SavedStates(MapNames names, RuleBook firstRules)
{
    /// <summary>Writes states of one order, the latest first. Returns equal states that are built on the saved texts, and need less memory.</summary>
    public Lazy<SpaceState>[] Save(SnapshotWriter writer, RuledState[] states, IMapIndexSource? indexes)
    {
        // Maps are only ever added. So the maps of an earlier state are the first ones of the latest.
        int[] maps = [.. states[0].Places.OrderBy(map => map.Value).Select(map => map.Key)];
        RuledState[] compact = [.. states];
        writer.WriteInt(maps.Length);
        foreach (int map in maps) SaveMap(writer, map, compact, indexes);
        writer.WriteInt(states.Length);
        foreach (var state in states) writer.WriteBytes(Encode(state));
        return [.. compact.Select(state => new Lazy<SpaceState>(state))];
    }

    public Lazy<SpaceState>[] Restore(SnapshotReader reader)
    {
        List<SavedMap> maps = [];
        for (int left = reader.ReadInt(); left > 0; left--) maps.Add(RestoreMap(reader));
        Dictionary<string, RuleBook> books = new(StringComparer.Ordinal) { [""] = firstRules };
        List<Lazy<SpaceState>> states = [];
        for (int left = reader.ReadInt(); left > 0; left--)
        {
            var (index, bytes) = (states.Count, reader.ReadBytes().ToArray());
            states.Add(new(() => WithMaps(Decode(new(bytes), books), maps, index), isThreadSafe: false));
        }
        return [.. states];
    }

    // States that share a version of the map go on sharing it, because subscriptions compare maps by reference.
    private void SaveMap(SnapshotWriter writer, int map, RuledState[] states, IMapIndexSource? indexes)
    {
        ItemMap[] byState = [.. states.Select(state => state.Members.GetValueOrDefault(map)).OfType<ItemMap>()];
        ItemMap[] distinct = [.. byState.Distinct()];
        int[] versions = Array.ConvertAll(byState, items => Array.IndexOf(distinct, items));
        var table = ItemTableBuilder.Build(distinct, indexes?.Take(names.At(map).Name) ?? []);
        writer.WriteString(names.At(map).Name);
        table.Save(writer);
        writer.WriteInts(versions);

        var saved = table.ToMaps();
        for (int i = 0; i < versions.Length; i++) states[i] = states[i] with { Members = states[i].Members.SetItem(map, saved[versions[i]]) };
    }

    private SavedMap RestoreMap(SnapshotReader reader)
    {
        int number = names[reader.ReadString()].Entry;
        var saved = ItemTable.Restore(reader).ToMaps();
        return new(number, Array.ConvertAll(reader.ReadInts().ToArray(), version => saved[version]));
    }

    private static RuledState WithMaps(RuledState state, List<SavedMap> maps, int index)
    {
        var (members, places) = (state.Members, state.Places);
        foreach (var map in maps.Where(map => index < map.ByState.Length))
            (members, places) = (members.Add(map.Number, map.ByState[index]), places.Add(map.Number, places.Count));
        return state with { Members = members, Places = places };
    }

    private byte[] Encode(RuledState state)
    {
        var writer = new SnapshotWriter();
        writer.WriteString(state.Rules == firstRules ? "" : state.Rules.Text);
        WritePairs(writer, state.Open);
        WritePairs(writer, state.FailedRetries);
        writer.WriteInts([.. state.Closed]);
        writer.WriteInts([.. state.Others]);
        foreach (var entries in state.Unauthorized.GroupBy(each => each.Value, each => each.Key))
        {
            writer.WriteString(entries.Key);
            writer.WriteInts([.. entries]);
        }
        return writer.ToArray();
    }

    private static RuledState Decode(SnapshotReader reader, Dictionary<string, RuleBook> books)
    {
        string text = reader.ReadString();
        if (!books.TryGetValue(text, out var rules)) books[text] = rules = RuleBook.TryRead(text, out var why) ?? throw new InvalidDataException(why.Detail);
        return new(rules)
        {
            Open = ReadPairs(reader),
            FailedRetries = ReadPairs(reader),
            Closed = [.. reader.ReadInts()],
            Others = [.. reader.ReadInts()],
            Unauthorized = ReadUnauthorized(reader),
        };
    }

    private static void WritePairs(SnapshotWriter writer, ImmutableDictionary<int, int> pairs) =>
        writer.WriteInts([.. pairs.SelectMany(pair => new[] { pair.Key, pair.Value })]);

    private static ImmutableDictionary<int, int> ReadPairs(SnapshotReader reader)
    {
        var numbers = reader.ReadInts();
        var pairs = ImmutableDictionary<int, int>.Empty.ToBuilder();
        for (int i = 0; i < numbers.Length; i += 2) pairs.Add(numbers[i], numbers[i + 1]);
        return pairs.ToImmutable();
    }

    private static ImmutableDictionary<int, string> ReadUnauthorized(SnapshotReader reader)
    {
        var devices = ImmutableDictionary<int, string>.Empty.ToBuilder();
        while (!reader.IsAtEnd)
        {
            string device = reader.ReadString();
            foreach (int entry in reader.ReadInts()) devices.Add(entry, device);
        }
        return devices.ToImmutable();
    }

    private sealed record SavedMap(int Number, ItemMap[] ByState);
}
