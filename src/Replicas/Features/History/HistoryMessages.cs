using System.Text;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Text;

namespace Hhs.Replicas;

/// <summary>Queries for history and authorship. <c>Now</c> is the caller's Unix time in milliseconds. Source: docs/data/history.md.</summary>
internal static class HistoryMessages
{
    /// <summary>A query for the latest changes. It returns a list of <see cref="HistoryChange"/>.</summary>
    public sealed record GetChanges(long Now) : IObjectQuery
    {
        /// <summary>The hash of the last entry to include, or null. If that entry is among the returned changes, the writes after it are omitted.</summary>
        public ContentHash? UpTo { get; init; }

        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) =>
            new Timeline(target, at, Now).Changes(UpTo is { } hash && target.Scope.Log.TryIndex(hash, out int last) ? last : null);
    }

    /// <summary>A query for the entries whose hashes start with a prefix. It returns at most two hashes.</summary>
    public sealed record FindEntries(string Beginning) : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at)
        {
            var log = target.Scope.Log;
            byte[] wanted = Encoding.UTF8.GetBytes(Beginning), text = new byte[ContentHash.TextLength];
            return log.EntriesIn(at).Select(log.HashOf).Where(Begins).Take(2).ToArray();

            bool Begins(ContentHash hash)
            {
                hash.FormatTo(text);
                return text.AsSpan().StartsWith(wanted);
            }
        }
    }

    /// <summary>Reports the difference between two versions as an <see cref="ObjectDelta"/>, even if the difference is empty.</summary>
    public sealed record Difference : IObjectDelta
    {
        /// <inheritdoc/>
        public object? Between(ReplicatedObject target, DagVersion before, DagVersion after) => target.Delta(before, after);
    }

    /// <summary>A query for the authors of a text's ranges. It returns a list of <see cref="TextAuthorship"/>.</summary>
    public sealed record TextAuthors(long Now) : ObjectQuery<ReplicatedText>
    {
        internal override object AnswerFor(ReplicatedText target, DagVersion at)
        {
            var stamps = EntryStamps.Of(target, Now);
            var parts = new List<TextPart>();
            foreach (var run in RunsOf(target.View(at), stamps))
            {
                var (time, by) = stamps[run.Entry];
                var part = new TextPart(run.Length, by, time, time);
                if (parts is [.., var last] && last.With(part) is { } both) parts[^1] = both;
                else parts.Add(part);
            }
            return parts.Select(part => new TextAuthorship(part.Length, part.By.Name, part.By.KeyId, EntryStamps.TimeOf(part.Latest))).ToArray();
        }
    }

    /// <summary>A query for the author of each item of a list. It returns a list of <see cref="Authorship"/>.</summary>
    public sealed record ListAuthors(long Now) : ObjectQuery<ReplicatedSequence>
    {
        internal override object AnswerFor(ReplicatedSequence target, DagVersion at)
        {
            var stamps = EntryStamps.Of(target, Now);
            return RunsOf(target.View(at), stamps).SelectMany(run => Enumerable.Repeat(stamps.AuthorshipOf(run.Entry), run.Length)).ToArray();
        }
    }

    /// <summary>A query for the last writer of each item of a map. It returns a dictionary of <see cref="Authorship"/> by item key.</summary>
    public sealed record MapAuthors(long Now) : ObjectQuery<ReplicatedRecord>
    {
        internal override object AnswerFor(ReplicatedRecord target, DagVersion at)
        {
            var (stamps, view) = (EntryStamps.Of(target, Now), target.View(at));
            var authors = new Dictionary<string, Authorship>(StringComparer.Ordinal);
            foreach (string field in target.AllFieldNames)
            {
                // Look only at each item's main field, not at the fields of its properties.
                // Every change to a property also writes the main field, so its last writer is the item's last writer.
                if (ItemLayout.ParseField(field) is not ({ } key, "")) continue;
                int[] writes = [.. view.LatestWrites(field).Where(entry => target.CandidateOf(entry, field).Value is not null)];
                if (writes.Length > 0) authors.Add(key, stamps.AuthorshipOf(writes.MaxBy(entry => stamps[entry].Time)));
            }
            return authors;
        }
    }

    private static VisibleRun[] RunsOf(RunView view, EntryStamps stamps)
    {
        VisibleRun[] runs = [.. VisibleRun.Of(view)];
        stamps.Preload(runs.Select(run => run.Entry));
        return runs;
    }

    private readonly record struct TextPart(int Length, ChangeAuthor By, long Earliest, long Latest)
    {
        // Merges two ranges, or returns null if their authors differ or their times are too far apart. A missing time (0) is far from any real time.
        public TextPart? With(TextPart next)
        {
            var both = new TextPart(Length + next.Length, By, Math.Min(Earliest, next.Earliest), Math.Max(Latest, next.Latest));
            return By == next.By && both.Latest - both.Earliest < ChangeGrouper.Pause ? both : null;
        }
    }

    /// <summary>The error that a partial copy returns for history queries.</summary>
    public static readonly Reject OnlyPart = new(RejectCode.Declined, "only a part of the object is here, and not its history: get a full copy");
}
