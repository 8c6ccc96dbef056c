using System.Text;
using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>
/// Remembers the version of an object at which <c>hhs conflicts</c> printed its numbered list of conflicting values.
/// <c>hhs resolve</c> takes one of those numbers, and uses the version to detect that the list has changed since.
/// </summary>
/// <remarks>
/// All versions are stored in one setting. It has one line for each recently listed object: the object's id, followed by the version's entry hashes.
/// </remarks>
internal sealed class ConflictListings(IJournal journal)
{
    /// <summary>Returns the version at which an object's conflicts were last listed, or null if it is unknown.</summary>
    public Position? VersionOf(ContentHash id) => Lines().Select(line => line.Split(' ')).FirstOrDefault(words => words[0] == id.ToString()) is { } found
        ? Position.Of([.. found.Skip(1).Select(entry => ContentHash.TryParse(entry, out var hash) ? hash : id)]) : null;

    /// <summary>Stores the version at which an object's conflicts were listed.</summary>
    public void Save(ContentHash id, Position version)
    {
        lock (SaveLock)
        {
            if (version.Equals(VersionOf(id))) return;
            var others = Lines().Where(line => !line.StartsWith($"{id} ", StringComparison.Ordinal)).Take(ObjectsMax - 1);
            string all = string.Join('\n', others.Prepend($"{id} {string.Join(' ', version)}"));
            try
            {
                journal.PutSetting(StoreKeys.ConflictsShown, Encoding.ASCII.GetBytes(all));
            }
            catch (JournalException)   // Ignore the error, because listing conflicts must also work on a full or read-only disk.
            {
            }
        }
    }

    private string[] Lines() => journal.TryGetSetting(StoreKeys.ConflictsShown, out var stored) ? Encoding.ASCII.GetString(stored.Span).Split('\n') : [];

    private static readonly Lock SaveLock = new();   // The lock is needed because a running node executes several commands at once.
    private const int ObjectsMax = 16;
}
