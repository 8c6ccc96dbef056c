using System.Text;
using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Actors.Private;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Node;

/// <summary>Links by which this device is to come into private objects: kept, also over restarts, until their logs are here.</summary>
/// <param name="journal">The store of the device.</param>
/// <param name="identity">The device's key.</param>
internal sealed class PendingAccessInvitations(IJournal journal, SecretKey identity)
{
    /// <summary>The objects into which it has yet to come.</summary>
    public IReadOnlyList<ContentHash> Objects =>
        [.. journal.Settings(StoreKeys.Link).Select(kept => ContentHash.Parse(kept.Key.AsSpan(StoreKeys.Link.Length)))];

    /// <summary>Keeps the link of an invitation.</summary>
    public void Keep(ContentHash id, SecretKey link)
    {
        var seed = new byte[SecretKey.SeedBytes];
        link.CopySeedTo(seed);
        journal.PutSetting(StoreKeys.Link + id, Hidden(seed, id));
        Remove(StoreKeys.LinkRefused + id);
    }

    /// <summary>Forgets the link to an object, and why it was refused.</summary>
    public void Forget(ContentHash id)
    {
        Remove(StoreKeys.Link + id);
        Remove(StoreKeys.LinkRefused + id);
    }

    /// <summary>The refusal of a device that is no member, with the reason why its last link has failed; null where none has.</summary>
    public HhsException? RefusalFor(ContentHash id) =>
        journal.TryGetSetting(StoreKeys.LinkRefused + id, out var why) ? new(LocalObject.NotForUs, Explained(Encoding.UTF8.GetString(why.Span))) : null;

    /// <summary>Comes into an object by the link that is kept for it, if there is one. Done when the device is in, or cannot come that way any more.</summary>
    public async Task ComeInAsync(ObjectHandle handle, CancellationToken cancel = default)
    {
        var id = handle.Root;
        if (!journal.TryGetSetting(StoreKeys.Link + id, out var kept)) return;
        string? why = null;
        try
        {
            var link = SecretKey.FromSeed(Hidden(kept.Span, id));
            await handle.ComeInAsync(link, new OwnPerson(journal, identity).Ensure().Card, cancel).ConfigureAwait(false);
        }
        catch (HhsException refused) when (refused.Why.Code == RejectCode.InvalidOperation)
        {
            why = refused.Why.Detail;
        }
        if (!journal.TryGetSetting(StoreKeys.Link + id, out var now) || !now.Span.SequenceEqual(kept.Span))
        {
            await ComeInAsync(handle, cancel).ConfigureAwait(false);   // another invitation may have come meanwhile
            return;
        }
        if (why is not null) journal.PutSetting(StoreKeys.LinkRefused + id, Encoding.UTF8.GetBytes(why));
        Remove(StoreKeys.Link + id);
    }

    private static string Explained(string refusal) => refusal.Contains("is not open any more", StringComparison.Ordinal)
        ? "the invitation is used up or revoked, so this device is no member: ask for a new one"
        : $"the invitation does not give this device access: {refusal}";

    private void Remove(string key)
    {
        if (journal.TryGetSetting(key, out _)) journal.PutSetting(key, null);
    }

    // The store has no passphrase, and the identity can have one.
    private byte[] Hidden(ReadOnlySpan<byte> seed, ContentHash id) => Derivation.Xor(seed, new MemberSecret(identity).Derive("link", id.ToBytes()));
}
