using System.Runtime.CompilerServices;

namespace Hhs.Replicas;

/// <summary>
/// A property that a query filters or sorts by. It reads from an item's JSON the value that deserializing into the app's .NET type would give.
/// </summary>
/// <remarks>
/// If that value is not certain, it yields none, and the caller deserializes the item instead.
/// So the query's result always agrees with the deserialized items.
/// </remarks>
/// <param name="steps">The path from the item to the property.</param>
/// <param name="kind">The kind of the property's type.</param>
/// <param name="listed">For <see cref="ValueKind.Listed"/>, the JSON of each possible value, followed by its <see cref="SortKey"/>.</param>
/// <param name="zone">The id of the app's time zone.</param>
/// <param name="idPrefix">Keeps the indexes of a subtype apart.</param>
internal class TypedField(FieldStep[] steps, ValueKind kind, byte[][] listed, string zone, string idPrefix = "")
    : ItemField(idPrefix + IdOf(steps, kind, listed, zone))
{
    /// <inheritdoc/>
    public override bool ReadsTimes => kind is ValueKind.DateTime or ValueKind.DateTimeOffset or ValueKind.DateOnly;

    /// <inheritdoc/>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public override bool TryAdd(ReadOnlySpan<byte> item, SortKey key)
    {
        foreach (var step in steps)
        {
            int count = 0;
            var value = item;
            for (int i = 0; i < step.Names.Length && count == 0; i++) count = Find(item, step.Names[i], out value);
            if (count > 1) return false;
            if (count == 0) return TryAddKnown(step.IfMissing, key);
            if (JsonMembers.IsNull(value)) return TryAddKnown(step.IfNull, key);
            item = value;
        }
        return TryAddValue(item, key);
    }

    /// <summary>Finds the value of a member of a JSON object. Returns the number of members that have the name.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    protected virtual int Find(ReadOnlySpan<byte> json, string name, out ReadOnlySpan<byte> value) => JsonMembers.FindIgnoringCase(json, name, out value);

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private bool TryAddValue(ReadOnlySpan<byte> json, SortKey key)
    {
        if (kind == ValueKind.Listed)
        {
            for (int i = 0; i < listed.Length; i += 2) if (json.SequenceEqual(listed[i])) return TryAddKnown(listed[i + 1], key);
            return false;
        }
        if (kind == ValueKind.Text)
        {
            if (json[0] == '"') key.AddJson(json);
            return json[0] == '"';
        }
        if (TypedValues.Read(kind, json, zone == TimeZoneInfo.Local.Id) is not { } value) return false;
        TypedValues.Add(value, key);
        return true;
    }

    private static bool TryAddKnown(byte[]? known, SortKey key)
    {
        if (known is not null) key.Add(known);
        return known is not null;
    }

    private static string IdOf(FieldStep[] steps, ValueKind kind, byte[][] listed, string zone)
    {
        var path = steps.Select(step => $"{string.Join(',', step.Names.Select(Uri.EscapeDataString))} {Hex(step.IfMissing)} {Hex(step.IfNull)}");
        return $"{string.Join('/', path)} {kind} {string.Join(',', listed.Select(Hex))} {zone}";

        static string Hex(byte[]? bytes) => Convert.ToHexString(bytes ?? []);
    }
}

/// <summary>One step of the path from an item to a property.</summary>
/// <param name="Names">The current name, then the former names. They are case-insensitive.</param>
/// <param name="IfMissing">The property's <see cref="SortKey"/> in an item that has none of these names, or null if that depends on the item.</param>
/// <param name="IfNull">The property's sort key in an item that has null at this step, or null if that depends on the item.</param>
internal sealed record FieldStep(string[] Names, byte[]? IfMissing, byte[]? IfNull);
