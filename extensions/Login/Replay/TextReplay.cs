using Hhs.Actors.Collections;
using Hhs.Model.Types.Text;

namespace Hhs.Login;

/// <summary>Moves unsaved edits to a text that has no history in common with the edited one.</summary>
/// <remarks>
/// The texts are aligned by their common beginning and end. An edit between the two has no certain place, so it is rejected.
/// Saved text that an undo has brought back is left out, unless the new text still has it.
/// </remarks>
internal sealed class TextReplay
{
    private readonly ReplicatedText _source;
    private readonly TextView _before, _after;
    private readonly ReplayWriter _writer;
    private readonly RestoredCopies _copies;
    private readonly int _prefixEnd, _suffixStart;   // Indices in the text before the edits.

    /// <param name="source">The edited text.</param>
    /// <param name="before">The text without the user's edits.</param>
    /// <param name="after">The text with them.</param>
    /// <param name="writer">The writer for the new text.</param>
    public TextReplay(ReplicatedText source, TextView before, TextView after, ReplayWriter writer)
    {
        (_source, _before, _after, _writer) = (source, before, after, writer);
        _copies = new(after.State, new PatchVersion(source.Scope.Log, after.At, after.From, after.Counts), (one, other) => UnitAt(one) == UnitAt(other));
        var (oldText, newText) = (before.Text, Current.Text);
        _prefixEnd = oldText.AsSpan().CommonPrefixLength(newText);
        _suffixStart = oldText.Length - CommonSuffixLength(oldText.AsSpan(_prefixEnd), newText.AsSpan(_prefixEnd));
    }

    public void Run()
    {
        var (oldLength, newLength) = (_before.Count, Current.Count);
        foreach (var (index, removed, places) in RunDelta.Between(_before, _after, _source.BoundOf(_before.At, _after.At)))
        {
            string inserted = string.Concat(places.Where(place => !RestoresErasedText(place)).Select(UnitAt));
            bool isInPrefix = index + removed <= _prefixEnd;
            if (!isInPrefix && index < _suffixStart)
            {
                _writer.Reject(new Edit(inserted), "this part of the text was changed, and its history was erased");
                continue;
            }
            // An edit in the common end is placed by its distance from the end, and an edit in the common beginning by the edits before it.
            Write(index + Current.Count - (isInPrefix ? newLength : oldLength), removed, inserted);
            if (inserted.Length < places.Count) _writer.Report(new("", "", ItemRebaser.NotRestored));
        }
    }

    private TextView Current => ((ReplicatedText)_writer.Target).View(_writer.At);

    private char UnitAt(int place) => _source.Units(place, 1)[0];

    private bool RestoresErasedText(int place)
    {
        int saved = _copies.Ancestry(place).FirstOrDefault(each => _source.Scope.Log.Includes(_before.At, _after.State.EntryOf(each)), -1);
        if (saved < 0) return false;
        if (!_before.ContainsVisible(saved)) return true;
        int index = _before.VisibleBefore(saved);
        return index >= _prefixEnd && index < _suffixStart;
    }

    private void Write(int index, int removed, string inserted)
    {
        var deletes = removed > 0 ? TextPayloads.Delete(Current, index, removed) : [];
        foreach (var delete in deletes) _writer.Write(delete, [new Edit("")]);
        // Each part goes before the one that follows it, so the index stays valid.
        foreach (string part in TextPayloads.SplitIntoInserts(inserted).Where(part => part.Length > 0).Reverse())
            _writer.Write(TextPayloads.Insert(Current, index, part), [new Edit(part)]);
    }

    private static int CommonSuffixLength(ReadOnlySpan<char> one, ReadOnlySpan<char> other)
    {
        int length = 0;
        while (length < Math.Min(one.Length, other.Length) && one[^(length + 1)] == other[^(length + 1)]) length++;
        return length;
    }

    private sealed record Edit(string Inserted) : WriteIntent("")
    {
        public override RejectedWrite ToRejected(string reason) => new("", Inserted.Length == 0 ? null : (Literal)Inserted, reason);
    }
}
