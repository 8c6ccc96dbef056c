using System.Globalization;
using System.Runtime.InteropServices;
using Hhs.Model.Types.Conditions;
using Hhs.Model.Types.Sequence;

namespace Hhs.Model.Types.Text;

/// <summary>A replicated plain text. Its elements are UTF-16 code units, and a surrogate pair is never split.</summary>
/// <remarks>Source: docs/protocol/types.md.</remarks>
public sealed class ReplicatedText(ObjectScope scope, Literal.Map create) : ReplicatedRuns(scope, create)
{
    private char[] _units = new char[16];   // All code units ever inserted, in order of storage.
    private int _count;

    /// <inheritdoc/>
    public override string TypeId => TextType.Id;

    /// <summary>
    /// Returns the text at the version <paramref name="at"/>, without the changes whose author lacked permission.
    /// The permissions are taken from <paramref name="from"/>, which may be a later version and so include later revocations.
    /// </summary>
    public TextView View(DagVersion at, DagVersion from) => new(this, at, from);

    /// <summary>Returns the text at a version. Changes whose author lacked permission, as far as is known at that version, are left out.</summary>
    public TextView View(DagVersion at) => View(at, at);

    /// <inheritdoc/>
    public override TextDelta Delta(DagVersion start, DagVersion end) => View(end).DeltaFrom(View(start));

    internal override IEnumerable<StateCollection> CollectionsAt(DagVersion at) => TextCollections.Of(this, View(at));

    // Returns the condition that the text contains the string `value` at `index`. The string can be a character, a word or a whole passage.
    internal override Condition? ElementAt(int index, Literal value)
    {
        if (value is not Literal.String { Value: { Length: > 0 and <= TextPayloads.UnitsMax } units }) return null;
        return new((at, from) =>
        {
            var view = View(at, from);
            string? part = index < view.Count ? view.Substring(index, Math.Min(units.Length, view.Count - index)) : null;
            return (part == units, ListConditions.ObservedElement(view.Count, part is null ? null : (Literal)part));
        }, _ => true);
    }

    internal override string RunField => "text";

    internal override bool SupportsMoves => false;

    internal override Verdict? CheckRun(Literal.Map insert) => insert.Text("text") is { Length: > 0 and <= TextPayloads.UnitsMax }
        ? null : Invalid(string.Create(CultureInfo.InvariantCulture, $"an insert has 1 to {TextPayloads.UnitsMax:N0} UTF-16 units of text"));

    internal override int LengthOf(Literal.Map insert) => insert.Text("text")!.Length;

    // Payload strings contain no lone surrogates, so a low surrogate is always the second half of a pair.
    internal override int[] JoinedOffsetsOf(Literal.Map insert)
    {
        string text = insert.Text("text")!;
        if (!text.AsSpan().ContainsAnyInRange('\uDC00', '\uDFFF')) return [];
        return [.. text.Index().Where(unit => char.IsLowSurrogate(unit.Item)).Select(unit => unit.Index)];
    }

    internal override bool CanSplitAt(int place) => !char.IsLowSurrogate(_units[place]);

    internal override int StoreElements(Literal.Map insert)
    {
        string text = insert.Text("text")!;
        if (_count + text.Length > _units.Length) Array.Resize(ref _units, Math.Max(_units.Length * 2, _count + text.Length));
        text.CopyTo(_units.AsSpan(_count));
        _count += text.Length;
        return text.Length;
    }

    internal override void WriteElements(JsonBuffer to) => to.Add(MemoryMarshal.AsBytes(_units.AsSpan(0, _count)));

    internal override bool TryTakeElements(ReadOnlySpan<byte> from, int count)
    {
        if (from.Length != count * sizeof(char)) return false;
        (_units, _count) = (new char[Math.Max(16, count)], count);
        from.CopyTo(MemoryMarshal.AsBytes(_units.AsSpan()));
        return true;
    }

    internal override void StoreMovePlaceholder() => throw new System.Diagnostics.UnreachableException("texts have no moves");

    internal ReadOnlySpan<char> Units(int first, int length) => _units.AsSpan(first, length);
}
