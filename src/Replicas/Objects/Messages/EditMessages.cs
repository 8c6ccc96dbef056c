using Hhs.Model.Dag;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Text;

namespace Hhs.Actors.Objects;

/// <summary>Queries that a text editor needs. They run at the version that the editor shows.</summary>
internal static class EditMessages
{
    /// <summary>Queries the text's length in UTF-16 code units. Returns an <see cref="int"/>.</summary>
    public sealed record GetLength : ObjectQuery<ReplicatedText>
    {
        internal override object AnswerFor(ReplicatedText target, DagVersion at) => target.View(at).Count;
    }

    /// <summary>
    /// Converts an editor's splices to operations, and returns them as <see cref="Planned"/>. All splices are checked before any is written.
    /// </summary>
    /// <param name="Typed">The splices, in ascending order of their indexes.</param>
    /// <param name="Mark">The random mark in the stamps of this edit's entries, which identifies the entries of an earlier attempt. Null for none.</param>
    public sealed record Plan(IReadOnlyList<TextSplice> Typed, string? Mark) : ObjectQuery<ReplicatedText>
    {
        internal override object AnswerFor(ReplicatedText target, DagVersion at)
        {
            var view = target.View(at);
            var splices = MergeAdjacent(view);
            // Insert from the last splice to the first, and delete afterwards, because the chunks of a long insert are placed by index.
            var inserts = Enumerable.Reverse(splices).Where(splice => splice.Inserted.Length > 0).SelectMany(splice => Inserts(view, splice));
            var deletes = splices.Where(splice => splice.Removed > 0).SelectMany(splice => TextPayloads.Delete(view, splice.Index, splice.Removed));
            IObjectCommand[] all = [.. inserts, .. SequencePayloads.MergeDeletes(deletes).Select(delete => new PatchMessages.Planned(delete))];
            // A peer may copy the mark into its own entries. Such entries follow ours in the log, so take only the first matches.
            ContentHash[] found = Mark is null ? [] : [.. MarkedEntries(target, at).Take(all.Length)];
            return new Planned(found, all[found.Length..]);
        }

        // Merges adjacent splices. Otherwise two inserts at the same index would be ordered by their hashes.
        private List<TextSplice> MergeAdjacent(TextView view)
        {
            var merged = new List<TextSplice>();
            int end = 0;
            foreach (var splice in Typed)
            {
                var (index, removed, inserted) = splice;
                if (index < 0 || removed < 0 || removed > view.Count - index)
                    throw new ArgumentException($"a splice at {index} that removes {removed} is outside the text, which has {view.Count} units");
                if (index < end) throw new ArgumentException($"the splice at {index} begins before the end of the one before it");
                if (merged is [.., var last] && index == end) merged[^1] = new(last.Index, last.Removed + removed, last.Inserted + inserted);
                else merged.Add(splice);
                end = index + removed;
            }
            return merged;
        }

        private static IEnumerable<IObjectCommand> Inserts(TextView view, TextSplice splice)
        {
            // Insert a replacement inside the replaced range, so that concurrent text before or after the range stays on its side.
            int first = splice.Removed > 0 && char.IsHighSurrogate(view[splice.Index]) ? 2 : 1;
            int start = splice.Removed > first ? splice.Index + first : splice.Index, index = start;
            foreach (string part in TextPayloads.SplitIntoInserts(splice.Inserted))
            {
                yield return index == start ? new PatchMessages.Planned(TextPayloads.Insert(view, index, part)) : new TextMessages.Insert(index, part);
                index += part.Length;
            }
        }

        private IEnumerable<ContentHash> MarkedEntries(ReplicatedText target, DagVersion at)
        {
            var log = target.Scope.Log;
            var since = log.EntriesBetween(at, log.FrontierVersion, target.OperationFilter).Order();
            return since.Where(entry => target.Scope.StampOf(entry)?.Mark == Mark).Select(log.HashOf);
        }
    }

    /// <summary>The entries that an earlier attempt wrote, and the operations that remain to be written after them.</summary>
    public sealed record Planned(IReadOnlyList<ContentHash> Found, IReadOnlyList<IObjectCommand> Missing);

    /// <summary>Queries the indexes of cursors. Returns a list of <see cref="int"/>, with -1 for a cursor whose character is unknown.</summary>
    public sealed record Find(IReadOnlyList<SequenceCursor> Cursors) : ObjectQuery<ReplicatedText>
    {
        internal override object AnswerFor(ReplicatedText target, DagVersion at)
        {
            var view = target.View(at);
            return Cursors.Select(cursor => IndexOf(view, cursor)).ToArray();
        }

        private static int IndexOf(TextView view, SequenceCursor cursor)
        {
            if (cursor.Element is { } element && !(view.State.TryFindPlace(element, out int place) && view.ContainsPlace(place))) return -1;
            int index = view.IndexOf(cursor);
            return index < view.Count && char.IsLowSurrogate(view[index]) ? index - 1 : index;
        }
    }
}
