using System.Text.Json;
using System.Text.Json.Nodes;
using Hhs.Actors.Collections;
using Hhs.Replicas;

namespace Hhs.EntityFrameworkCore;

/// <summary>Turns a transaction's hostile steps into the writes that its device has made, in their order. It is pure.</summary>
/// <remarks>Whatever the steps say, each row of the entry is written, no other row is, and each row's last write leads to the entry's values.</remarks>
internal static class DeviceOrder
{
    /// <summary>Returns the ways to save the steps: in as few parts as possible, and then one by one. No part has a row twice.</summary>
    public static IEnumerable<List<List<DeviceWrite>>> PartsOf(WriteBatch batch)
    {
        var writes = WritesOf(batch);
        if (writes.Count == 1) yield break;
        List<List<DeviceWrite>> parts = [[]];
        HashSet<string> keys = [];
        foreach (var write in writes)
        {
            if (!keys.Add(write.Change.Key))
            {
                parts.Add([]);
                keys = [write.Change.Key];
            }
            parts[^1].Add(write);
        }
        yield return parts;
        if (parts.Count < writes.Count) yield return writes.ConvertAll<List<DeviceWrite>>(write => [write]);
    }

    private static List<DeviceWrite> WritesOf(WriteBatch batch)
    {
        var rows = batch.Rows.ToDictionary(row => row.Change.Key, row => new RowSteps(row));
        var steps = batch.Steps.Where(step => rows.ContainsKey(step.Key)).ToList();
        steps.AddRange([.. rows.Keys.Except(steps.Select(step => step.Key)).Select(key => new TransactionStep(key))]);
        var stepsLeft = steps.CountBy(step => step.Key).ToDictionary();

        List<DeviceWrite> writes = [];
        foreach (var (key, values) in steps)
        {
            if (--stepsLeft[key] == 0) writes.Add(rows[key].Last());
            else if (values.ValueKind == JsonValueKind.Object) writes.Add(rows[key].Next(values));
        }
        return writes;
    }

    /// <summary>Makes the successive writes of one row.</summary>
    private sealed class RowSteps(DeviceWrite row)
    {
        private readonly Dictionary<string, WrittenProperty> _final = row.Change.Written.ToDictionary(property => property.Name);
        private readonly Dictionary<string, JsonElement> _written = [];
        private bool _hasBegun;

        public DeviceWrite Next(JsonElement values) => Write([.. MembersOf(values).Where(member => MayChangeTwice(member.Key))]);

        public DeviceWrite Last()
        {
            if (!_hasBegun || row.Change.IsRemoved) return row;
            var undone = _written.Keys.Except(_final.Keys).Select(name => KeyValuePair.Create(name, ShownValueOf(name)));
            return Write([.. _final.Select(property => KeyValuePair.Create(property.Key, property.Value.Value)), .. undone]);
        }

        private DeviceWrite Write(List<KeyValuePair<string, JsonElement>> values)
        {
            bool isAddition = row.IsAddition && !_hasBegun;
            HashSet<string> own = [.. values.Select(value => value.Key).Where(name => row.IsAddition || _written.ContainsKey(name))];
            List<WrittenProperty> written = [.. values.Select(value => PropertyOf(value.Key, value.Value))];
            foreach (var (name, value) in values) _written[name] = value;
            _hasBegun = true;
            var change = row.Change with { Written = written, IsEdit = !isAddition, IsAdded = isAddition, IsRemoved = false, RemovesSeenItem = false };
            return row with { Change = change, OwnProperties = own };
        }

        private WrittenProperty PropertyOf(string name, JsonElement value)
        {
            if (_written.TryGetValue(name, out var earlier)) return new(name, value, earlier);
            return _final.TryGetValue(name, out var final) ? final with { Value = value } : new(name, value, ShownValueOf(name));
        }

        // A second value would replace the result of a merge, and with it the other writer's change.
        private bool MayChangeTwice(string name) => row.IsAddition || row.Family.TableOf(row.Change.Key)?.FindColumn(name)?.Merge is null;

        private JsonElement ShownValueOf(string name) => JsonSerializer.SerializeToElement<JsonNode?>(row.IsAddition ? null : row.Change.Before?[name]);

        private static Dictionary<string, JsonElement> MembersOf(JsonElement values)
        {
            try
            {
                return values.EnumerateObject().DistinctBy(member => member.Name).ToDictionary(member => member.Name, member => member.Value);
            }
            // A name can have half a surrogate pair.
            catch (InvalidOperationException)
            {
                return [];
            }
        }
    }
}
