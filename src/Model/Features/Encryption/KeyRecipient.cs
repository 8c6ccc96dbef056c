namespace Hhs.Model;

/// <summary>A reader that receives the encryption keys of a private object: a device, an owner's personal key, or an open invitation link.</summary>
/// <param name="id">The reader's key id.</param>
/// <param name="readBoxes">Returns <see cref="Boxes"/>. That can parse a large card, and most readers need no new key.</param>
internal sealed class KeyRecipient(ContentHash id, Func<BoxKeys> readBoxes)
{
    public KeyRecipient(ContentHash id, BoxKeys boxes) : this(id, () => boxes) { }

    public ContentHash Id => id;

    /// <summary>The reader's public keys, with which others encrypt the object's keys for this reader.</summary>
    public BoxKeys Boxes => readBoxes();

    /// <summary>Returns all who are entitled to the encryption key at a version. Entries outside that version are not considered.</summary>
    public static IReadOnlyList<KeyRecipient> At(PrivateObject obj, DagVersion at) => obj.KeyPolicyAt(at).Recipients;

    /// <summary>Returns true if a person gets no new keys because of a removal that failed to take effect. See <see cref="DisputedMembers"/>.</summary>
    public static bool IsRemovalVoid(PrivateObject obj, string person, DagVersion at) => obj.KeyPolicyAt(at).Disputes.IsShutOut(person);
}
