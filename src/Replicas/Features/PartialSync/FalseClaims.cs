using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>
/// Records the keys that have signed a false snapshot, one that does not match the object's log. The signed snapshot is stored with each key as evidence.
/// </summary>
internal static class FalseClaims
{
    /// <summary>Records a signed snapshot that the local log proves false.</summary>
    public static void Add(IJournal journal, SignedSnapshot claim) =>
        journal.PutSetting(StoreKeys.FalseClaim + claim.Author.KeyId, JsonText.Write(claim.ToLiteral()));

    /// <summary>Returns whether the key is known to have signed a false snapshot.</summary>
    public static bool Has(IJournal journal, KeyId key) => journal.TryGetSetting(StoreKeys.FalseClaim + key, out _);
}
