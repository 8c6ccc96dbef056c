using Hhs.Actors.Attachments;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Authority;

namespace Hhs.Replicas;

/// <summary>The writes of one user that count in a server's collection or space.</summary>
/// <param name="Heads">The newest entries of each of the user's keys, newest first.</param>
/// <param name="Files">The attachments that those writes refer to, and that the collection still refers to.</param>
internal sealed record SavedWrites(ContentHash[] Heads, SavedWrites.FileReference[] Files)
{
    public static readonly SavedWrites None = new([], []);

    /// <summary>An attachment, with the size that its reference claims.</summary>
    public sealed record FileReference(ContentHash Id, long Size);

    /// <summary>A query for the <see cref="SavedWrites"/> of some keys. It reads the whole log.</summary>
    /// <param name="Keys">The user's keys.</param>
    /// <param name="EarlierFiles">The attachments of the user's writes in a history that was forgotten.</param>
    public sealed record Get(IReadOnlyList<KeyId> Keys, IReadOnlyList<ContentHash> EarlierFiles) : IObjectQuery
    {
        public object Answer(ReplicatedObject target, DagVersion at)
        {
            var (log, heads, files) = (target.Scope.Log, new List<ContentHash>(), EarlierFiles.ToHashSet());
            var covered = Keys.ToDictionary(key => $"{key}", _ => DagVersion.Empty);
            var takesEffect = (target as GuardedObject)?.Counts(at);
            for (int entry = log.Count - 1; entry > 0; entry--)
            {
                if (AuthorOf(target, entry) is not { } author || !covered.TryGetValue(author, out var newer)) continue;
                if (!log.Includes(at, entry) || takesEffect?.Invoke(entry) == false) continue;
                files.UnionWith(FilesIn(target.Scope, entry));
                if (log.Includes(newer, entry)) continue;
                covered[author] = log.VersionOf([entry, .. newer.Tips]);
                heads.Add(log.HashOf(entry));
            }
            return new SavedWrites([.. heads], StillReferenced(files, target, at));
        }

        private static string? AuthorOf(ReplicatedObject target, int entry) =>
            target is GuardedObject guarded ? guarded.AuthorOf(entry) : target.Scope.PayloadOf(entry).Text(SignedPayload.Author);

        private static IEnumerable<ContentHash> FilesIn(ObjectScope scope, int entry)
        {
            if (!ReferenceMarkers.MayContainReference(scope.TextOf(entry).Span)) return [];
            return Attachment.FindIn(scope.PayloadOf(entry)).SelectMany(file => new[] { file, file.Preview }).OfType<Attachment>().Select(file => file.Id);
        }

        private static FileReference[] StillReferenced(HashSet<ContentHash> files, ReplicatedObject target, DagVersion at)
        {
            if (files.Count == 0) return [];
            var present = (NamingMessages.Naming)new NamingMessages.GetNamed(null, [], InFull: false).Answer(target, at);
            var references = present.Ids.Zip(present.Sizes, (id, size) => new FileReference(id, size));
            return [.. references.Where(file => file.Size > 0 && files.Contains(file.Id)).DistinctBy(file => file.Id)];
        }
    }
}
