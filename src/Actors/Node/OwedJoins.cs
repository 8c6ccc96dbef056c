using Akka.Event;
using Hhs.Actors.Journal;
using Hhs.Actors.Parts;
using Hhs.Model.Hashing;

namespace Hhs.Actors.Node;

/// <summary>Joins that had not ended when the node stopped: the object has not come, or this device has yet to come in by its link.</summary>
/// <remarks>The call that joined was answered at once. So the node goes on at its start, whether or not the app opens the name again.</remarks>
internal static class OwedJoins
{
    /// <summary>Dials the inviters again, follows the objects, and comes in.</summary>
    public static async Task ResumeAsync(HhsNode node, NamedObjects named, CancellationToken stopped)
    {
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);   // the start does not wait for the store
        await node.Naming.WaitAsync(stopped).ConfigureAwait(false);   // or it could fetch what is being deleted
        try
        {
            foreach (var id in Of(node)) await named.ResumeAsync(node, id, stopped).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is HhsException or JournalException or ObjectDisposedException)
        {
            if (!stopped.IsCancellationRequested) node.System.Log.Warning("A join resumes only when you open its name: {0}", failure.Message);
        }
        finally
        {
            node.Naming.Release();
        }
    }

    // Parts are looked for by the registry.
    private static List<ContentHash> Of(HhsNode node)
    {
        var journal = node.Journal;
        var invited = journal.Settings(StoreKeys.Invited).Select(kept => kept.Key[StoreKeys.Invited.Length..]).ToHashSet(StringComparer.Ordinal);
        var missing = new LocalNames(journal).All.Select(name => name.Id).Where(id => invited.Contains(id.ToString()) && !journal.Contains(id, id));
        return [.. missing.Union(new PendingAccessInvitations(journal, node.Identity).Objects).Except(StoredPart.All(journal))];
    }
}
