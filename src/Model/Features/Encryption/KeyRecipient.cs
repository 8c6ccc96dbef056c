namespace Hhs.Model.Types.Sealed;

/// <summary>A reader that receives the encryption keys of a private object: a device, an owner's personal key, or an open invitation link.</summary>
/// <param name="Id">The reader's key id.</param>
/// <param name="Boxes">The reader's public keys, with which others encrypt the object's keys for this reader.</param>
internal sealed record KeyRecipient(ContentHash Id, BoxKeys Boxes)
{
    /// <summary>Returns all who are entitled to the encryption key at a version. Entries outside that version are not considered.</summary>
    public static IReadOnlyList<KeyRecipient> At(SealedObject obj, DagVersion at) => obj.KeyPolicyAt(at).Recipients;

    /// <summary>Returns true if a person gets no new keys because of a removal that failed to take effect. See <see cref="DisputedMembers"/>.</summary>
    public static bool IsRemovalVoid(SealedObject obj, string person, DagVersion at) => obj.KeyPolicyAt(at).Disputes.IsShutOut(person);
}
