using System.Text;
using Hhs.Actors.Journal;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;

namespace Hhs.Node.Commands.Objects;

/// <summary>The versions in which <c>hhs conflicts</c> has numbered candidates. By them <c>hhs resolve</c> notices that a number has shifted.</summary>
/// <remarks>One setting, with a line for each of the last objects: its id, and the entries of the version.</remarks>
internal sealed class ShownConflicts(IJournal journal)
{
    /// <summary>The version of an object's last listing; null if none is known.</summary>
    public Position? Of(ContentHash id) => Lines().Select(line => line.Split(' ')).FirstOrDefault(words => words[0] == id.ToString()) is { } found
        ? Position.Of([.. found.Skip(1).Select(entry => ContentHash.TryParse(entry, out var hash) ? hash : id)]) : null;

    /// <summary>Notes a listing.</summary>
    public void Keep(ContentHash id, Position version)
    {
        lock (Keeping)
        {
            if (version.Equals(Of(id))) return;
            var others = Lines().Where(line => !line.StartsWith($"{id} ", StringComparison.Ordinal)).Take(ObjectsMax - 1);
            string all = string.Join('\n', others.Prepend($"{id} {string.Join(' ', version)}"));
            try
            {
                journal.PutSetting(StoreKeys.ConflictsShown, Encoding.ASCII.GetBytes(all));
            }
            catch (JournalException)   // conflicts can be listed on a disk that takes no writes
            {
            }
        }
    }

    private string[] Lines() => journal.TryGetSetting(StoreKeys.ConflictsShown, out var kept) ? Encoding.ASCII.GetString(kept.Span).Split('\n') : [];

    private static readonly Lock Keeping = new();   // a running node carries out several commands at once
    private const int ObjectsMax = 16;
}
