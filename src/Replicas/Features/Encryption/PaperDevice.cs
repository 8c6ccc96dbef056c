using System.Text;

namespace Hhs.Replicas;

/// <summary>The virtual device that is derived from a recovery phrase. It gets keys like a real device, so the phrase alone can decrypt an object.</summary>
/// <remarks>An owner needs none, because an owner's personal key gets the keys. Source: docs/protocol/private.md#member-keys.</remarks>
internal static class PaperDevice
{
    /// <summary>Returns the secret of a person's paper device.</summary>
    public static MemberSecret Of(MemberSecret person) => new(SecretKey.FromSeed(person.Derive("paper")));

    /// <summary>Builds the payload that adds a paper device. Its salt marks it, for <see cref="Without"/>.</summary>
    /// <remarks>The author is the person's own key, or an owner's device that adds the person to the copy of a moved object.</remarks>
    public static Literal.Map Entry(PrivateObject obj, MemberSecret author, Card card, DagVersion at)
    {
        // A fixed salt is harmless, because the entry has neither keys nor content.
        var payload = Literal.Map.Of(
            ("action", "seal"), ("salt", SaltOf(card.Device.KeyId.ToString()).ToString()),
            ("change", new Literal.Array(new AccessChange.AddDevice(card).ToLiteral())));
        return BoundSignature.Sign(payload, author.Signing, obj.Scope, obj.TypeId, obj.Scope.Log.PositionOf(at));
    }

    /// <summary>Returns a person's devices without the marked paper device.</summary>
    /// <remarks>A person has one phrase. If several devices are marked, all are returned, so that the mark cannot hide devices.</remarks>
    public static string[] Without(PrivateObject obj, DagVersion at, string person, string[] devices)
    {
        string[] marked = [.. devices.Where(IsMarked)];
        return marked.Length == 1 ? [.. devices.Except(marked)] : devices;

        bool IsMarked(string device)
        {
            var additions = obj.EntriesTagged(at, PrivateTags.Device, device);
            string[] authors = [.. additions.Where(entry => obj.EntryAt(entry).Salt == SaltOf(device)).Select(obj.AuthorOf)];
            if (authors.Contains(person)) return true;
            // An owner's device can be stolen. It must hide neither an owner's device, nor one that was also added without the mark.
            if (obj.Owners.ContainsKey(person) || authors.Length < additions.Count) return false;
            return authors.Any(IsOwnersDevice);
        }

        bool IsOwnersDevice(string device) => obj.CardsOf(device, at).Any(card => obj.Owners.ContainsKey(card.Person.KeyId.ToString()));
    }

    /// <summary>Returns true if the payload that adds a card has the salt of <see cref="Entry"/>. The caller checks its author.</summary>
    public static bool IsMarkedIn(Literal.Map payload, Card card) => payload.Text("salt") == SaltOf(card.Device.KeyId.ToString()).ToString();

    private static ContentHash SaltOf(string device) => ContentHash.Of(Encoding.ASCII.GetBytes($"hhs-actors/paper/v1 {device}"));
}
