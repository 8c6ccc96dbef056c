using System.Text;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Private;

/// <summary>The virtual device that is derived from a recovery phrase. It gets keys like a real device, so the phrase alone can decrypt an object.</summary>
/// <remarks>An owner needs none, because an owner's personal key gets the keys. Source: docs/protocol/private.md#member-keys.</remarks>
internal static class PaperDevice
{
    /// <summary>Returns the secret of a person's paper device.</summary>
    public static MemberSecret Of(MemberSecret person) => new(SecretKey.FromSeed(person.Derive("paper")));

    /// <summary>Builds the payload in which a person's own key adds the paper device. Its salt marks it, for <see cref="Without"/>.</summary>
    public static Literal.Map Entry(SealedObject obj, MemberSecret person, Card card, DagVersion at)
    {
        // A fixed salt is harmless, because the entry has neither keys nor content.
        var payload = Literal.Map.Of(
            ("action", "seal"), ("salt", SaltOf(card.Device.KeyId.ToString()).ToString()),
            ("change", new Literal.Array(new Change.AddDevice(card).ToLiteral())));
        return BoundSignature.Sign(payload, person.Signing, obj.Scope, obj.TypeId, obj.Scope.Log.PositionOf(at));
    }

    /// <summary>Returns a person's devices without the paper device that the person has added.</summary>
    /// <remarks>A person has one phrase. If several devices are marked, all are returned, so that the mark cannot hide devices.</remarks>
    public static string[] Without(SealedObject obj, DagVersion at, string person, string[] devices)
    {
        string[] marked = [.. devices.Where(IsMarked)];
        return marked.Length == 1 ? [.. devices.Except(marked)] : devices;

        bool IsMarked(string device) => obj.EntriesTagged(at, SealedTags.Device, device)
            .Any(entry => obj.AuthorOf(entry) == person && obj.EntryAt(entry).Salt == SaltOf(device));
    }

    /// <summary>Returns true if the payload that adds a card comes from <see cref="Entry"/>.</summary>
    public static bool IsMarkedIn(Literal.Map payload, Card card) =>
        payload.Text(SignedPayload.Author) == card.Person.KeyId.ToString() && payload.Text("salt") == SaltOf(card.Device.KeyId.ToString()).ToString();

    private static ContentHash SaltOf(string device) => ContentHash.Of(Encoding.ASCII.GetBytes($"hhs-actors/paper/v1 {device}"));
}
