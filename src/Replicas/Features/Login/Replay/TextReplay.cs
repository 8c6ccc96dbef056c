using Hhs.Actors.Collections;
using Hhs.Model.Json;
using Hhs.Model.Types.Text;

namespace Hhs.Actors.Replay;

/// <summary>Moves unsaved edits to a text that has no history in common with the edited one.</summary>
/// <remarks>The texts are aligned by their common beginning and end. An edit between the two has no certain place, so it is rejected.</remarks>
internal static class TextReplay
{
    /// <param name="before">The text without the user's edits.</param>
    /// <param name="after">The text with them.</param>
    /// <param name="writer">The writer for the new text.</param>
    public static void Run(TextView before, TextView after, ReplayWriter writer)
    {
        var target = (ReplicatedText)writer.Target;
        var (oldText, newText) = (before.Text, target.View(writer.At).Text);
        int prefix = oldText.AsSpan().CommonPrefixLength(newText);
        int suffix = CommonSuffixLength(oldText.AsSpan(prefix), newText.AsSpan(prefix));
        foreach (var splice in after.DeltaFrom(before).Splices)
        {
            // An edit in the common end is placed by its distance from the end, and an edit in the common beginning by the edits before it.
            int length = target.View(writer.At).Count;
            if (splice.Index + splice.Removed <= prefix) Write(splice, splice.Index + length - newText.Length, writer);
            else if (splice.Index >= oldText.Length - suffix) Write(splice, splice.Index + length - oldText.Length, writer);
            else writer.Reject(new Edit(splice.Inserted), "this part of the text was changed, and its history was erased");
        }
    }

    private static void Write(TextSplice splice, int index, ReplayWriter writer)
    {
        var target = (ReplicatedText)writer.Target;
        var deletes = splice.Removed > 0 ? TextPayloads.Delete(target.View(writer.At), index, splice.Removed) : [];
        foreach (var delete in deletes) writer.Write(delete, [new Edit("")]);
        // Each part goes before the one that follows it, so the index stays valid.
        foreach (string part in TextPayloads.SplitIntoInserts(splice.Inserted).Where(part => part.Length > 0).Reverse())
            writer.Write(TextPayloads.Insert(target.View(writer.At), index, part), [new Edit(part)]);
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
