using Hhs.Model.Dag;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Text;

namespace Hhs.Actors.Objects;

/// <summary>Questions of an editor about a text. They are asked at the version that the editor shows.</summary>
internal static class EditMessages
{
    /// <summary>The number of UTF-16 units; answers <see cref="int"/>.</summary>
    public sealed record GetLength : ObjectQuery<ReplicatedText>
    {
        internal override object AnswerFor(ReplicatedText target, DagVersion at) => target.View(at).Count;
    }

    /// <summary>The operations for what was typed; answers <see cref="Planned"/>. All splices are checked before anything is written.</summary>
    /// <param name="Typed">Ascending splices.</param>
    /// <param name="Mark">The random part of the stamp of its entries, by which an earlier attempt is found; null for none.</param>
    public sealed record Plan(IReadOnlyList<TextSplice> Typed, string? Mark) : ObjectQuery<ReplicatedText>
    {
        internal override object AnswerFor(ReplicatedText target, DagVersion at)
        {
            var view = target.View(at);
            var splices = Joined(view);
            // The last first, and deletions after all: the parts of a long insert are placed by their index.
            var inserts = Enumerable.Reverse(splices).Where(splice => splice.Inserted.Length > 0).SelectMany(splice => Inserts(view, splice));
            var deletes = splices.Where(splice => splice.Removed > 0).SelectMany(splice => TextPayloads.Delete(view, splice.Index, splice.Removed));
            IObjectCommand[] all = [.. inserts, .. SequencePayloads.Together(deletes).Select(delete => new PatchMessages.Planned(delete))];
            // A peer may copy the mark into entries of its own. Those come after ours.
            ContentHash[] found = Mark is null ? [] : [.. Marked(target, at).Take(all.Length)];
            return new Planned(found, all[found.Length..]);
        }

        // Splices that touch become one, or two inserts at one index would stand in the order of their hashes.
        private List<TextSplice> Joined(TextView view)
        {
            var joined = new List<TextSplice>();
            int end = 0;
            foreach (var splice in Typed)
            {
                var (index, removed, inserted) = splice;
                if (index < 0 || removed < 0 || removed > view.Count - index)
                    throw new ArgumentException($"a splice at {index} that removes {removed} is outside the text, which has {view.Count} units");
                if (index < end) throw new ArgumentException($"the splice at {index} begins before the end of the one before it");
                if (joined is [.., var last] && index == end) joined[^1] = new(last.Index, last.Removed + removed, last.Inserted + inserted);
                else joined.Add(splice);
                end = index + removed;
            }
            return joined;
        }

        private static IEnumerable<IObjectCommand> Inserts(TextView view, TextSplice splice)
        {
            // A replacement goes inside what it replaces. So what others type before or behind that stays on its side.
            int first = splice.Removed > 0 && char.IsHighSurrogate(view[splice.Index]) ? 2 : 1;
            int start = splice.Removed > first ? splice.Index + first : splice.Index, index = start;
            foreach (string part in TextPayloads.PartsOf(splice.Inserted))
            {
                yield return index == start ? new PatchMessages.Planned(TextPayloads.Insert(view, index, part)) : new TextMessages.Insert(index, part);
                index += part.Length;
            }
        }

        private IEnumerable<ContentHash> Marked(ReplicatedText target, DagVersion at)
        {
            var log = target.Scope.Log;
            var since = log.EntriesBetween(at, log.FrontierVersion, target.OperationFilter).Order();
            return since.Where(entry => target.Scope.StampOf(entry)?.Mark == Mark).Select(log.HashOf);
        }
    }

    /// <summary>The entries of an earlier attempt, and the operations that are still to be written on top of them.</summary>
    public sealed record Planned(IReadOnlyList<ContentHash> Found, IReadOnlyList<IObjectCommand> Missing);

    /// <summary>Where cursors are; answers a list of <see cref="int"/>, with -1 for a cursor whose character is not known.</summary>
    public sealed record Find(IReadOnlyList<SequenceCursor> Cursors) : ObjectQuery<ReplicatedText>
    {
        internal override object AnswerFor(ReplicatedText target, DagVersion at)
        {
            var view = target.View(at);
            return Cursors.Select(cursor => IndexOf(view, cursor)).ToArray();
        }

        private static int IndexOf(TextView view, SequenceCursor cursor)
        {
            if (cursor.Element is { } element && !(view.State.TryPlace(element, out int place) && view.Knows(place))) return -1;
            int index = view.IndexOf(cursor);
            return index < view.Count && char.IsLowSurrogate(view[index]) ? index - 1 : index;
        }
    }
}
