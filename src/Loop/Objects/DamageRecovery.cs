using System.Diagnostics;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>Reloads an object after the store has quarantined some of its entries, so that it works with the rest and fetches them again.</summary>
/// <remarks>Use it only on the event loop. Each retry follows the loss of at least one entry, so the retries end.</remarks>
internal sealed class DamageRecovery(OpenObjects objects)
{
    /// <summary>Raised after a reload. The handler must have the connected peers compare the object anew.</summary>
    public event Action<ContentHash>? Reloaded;

    /// <summary>Loads a full copy without its damaged entries.</summary>
    public static FullCopyDriver Load(ContentHash id, OpenObjects objects)
    {
        while (true)
        {
            int known = objects.Journal.QuarantinedOf(id);
            try
            {
                return new(id, objects);
            }
            catch (JournalException damage) when (damage.Fault == JournalFault.DamagedRecord)
            {
                if (objects.Journal.QuarantinedOf(id) <= known) throw;
            }
        }
    }

    /// <summary>Passes a request to an object. If it meets damage before it has written anything, the reloaded object gets it again.</summary>
    public void Submit(ObjectDriver driver, object request, object sender)
    {
        while (true)
        {
            int? entriesBefore = driver.Local?.Replica.Log.Count;
            try
            {
                driver.Handle(request, sender);
                return;
            }
            catch (Exception failure) when (IsDamage(failure))
            {
                if (driver.Local?.Replica.Log.Count != entriesBefore || objects.IsQuiet(driver.Id)) throw;
                driver.Machine.RemoveCaller(sender);
                if (!ReloadIfDamaged(driver.Id)) throw;
                driver = objects.GetOrOpen(driver.Id);
            }
        }
    }

    /// <summary>Returns an object's status. For a private object, that reads all entries.</summary>
    public object StatusOf(ObjectDriver driver) => Read(driver, current => current.Machine.Status);

    /// <summary>Runs a read of an object. If the read meets damage, it runs again on the reloaded object.</summary>
    public T Read<T>(ObjectDriver driver, Func<ObjectDriver, T> read)
    {
        while (true)
        {
            try
            {
                return read(driver);
            }
            catch (Exception failure) when (IsDamage(failure))
            {
                if (!ReloadIfDamaged(driver.Id)) throw;
                driver = objects.GetOrOpen(driver.Id);
            }
        }
    }

    /// <summary>Reloads an open object if the store has lost some of its entries. Returns whether it did.</summary>
    public bool ReloadIfDamaged(ContentHash id)
    {
        if (objects.FindOpen(id) is not FullCopyDriver driver) return false;
        if (driver.Local.Durable.Frontier.All(head => objects.Journal.Contains(id, head))) return false;
        // Subscriptions end, because they have seen the lost changes, and would get them twice when a peer sends them again.
        foreach (var (subscriber, _) in driver.Machine.TakeSubscribers())
            (subscriber as ChangeSubscription)?.Changes.Writer.TryComplete(new HhsException(Damaged));
        objects.Commit();   // This fails the pending writes that depend on the lost entries.
        objects.Close(id, Damaged);
        objects.Follow(id);
        Reloaded?.Invoke(id);
        return true;
    }

    // A payload is missing ("unreachable") if another thread has found the damage just before.
    private static bool IsDamage(Exception failure) => failure is JournalException { Fault: JournalFault.DamagedRecord } or UnreachableException;

    private static readonly Reject Damaged = new(RejectCode.NotStored, "the store is damaged, and has lost changes of this object: read it again");
}
