using Hhs.Actors.Journal;

namespace Hhs.Hosting;

/// <summary>On an app's server, limits what one user's devices add to the store and to the memory. All objects call it, each on its own thread.</summary>
internal interface IWriteQuota
{
    /// <summary>True if the app has users. An entry whose sender has left is then not taken, because no account would pay for it.</summary>
    bool IsEnabled { get; }

    /// <summary>Returns the account of a device's user, or null if the key belongs to no user.</summary>
    IQuotaAccount? Find(KeyId device, IJournal journal);
}

/// <summary>The bytes that one user has written.</summary>
internal interface IQuotaAccount
{
    /// <summary>Returns true if the user may write more. Otherwise it tells the device that its entries of the object must wait.</summary>
    bool RequestRoom(KeyId device, ContentHash objectId);

    void Add(long bytes);

    /// <summary>True while the user's devices may bring data back to a restored server without using her daily quota.</summary>
    bool MayReturnData { get; }

    /// <summary>Counts bytes that were taken because of <see cref="MayReturnData"/>.</summary>
    void AddReturned(long bytes);

    IMergeAccount Merges { get; }
}

/// <summary>The memory that one user's merges take in all objects. See <see cref="MergeLimit"/>.</summary>
internal interface IMergeAccount
{
    bool HasRoom { get; }

    /// <summary>Returns <see cref="HasRoom"/>. Without room, it tells the device that its entries of the object must wait.</summary>
    bool RequestRoom(KeyId device, ContentHash objectId);

    void Add(ContentHash objectId, long bytes);
}

internal static class QuotaAccountExtensions
{
    public static void Add(this IQuotaAccount account, IEnumerable<JournalEntry> admitted, int paidBytes = 0) =>
        account.Add(Math.Max(0, BytesOf(admitted) - paidBytes));

    public static void AddReturned(this IQuotaAccount account, IEnumerable<JournalEntry> admitted) => account.AddReturned(BytesOf(admitted));

    private static long BytesOf(IEnumerable<JournalEntry> entries) =>
        entries.Sum(entry => (long)entry.Payload.Length + entry.Tags.Length + JournalEntry.OverheadBytes);
}
