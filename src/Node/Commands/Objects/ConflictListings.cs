using System.Text;
using Hhs.Actors.Journal;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;

namespace Hhs.Node.Commands.Objects;

/// <summary>
/// Remembers the version at which <c>hhs conflicts</c> numbered the values, so that <c>hhs resolve</c> can detect that the numbers have changed.
/// </summary>
/// <remarks>The versions are stored in one setting, with one line for each recently listed object: its id, followed by the entries of the version.</remarks>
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
