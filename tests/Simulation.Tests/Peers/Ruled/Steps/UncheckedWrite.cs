using Hhs.Actors.Objects;
using Hhs.Actors.Private;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Settling;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Sealed;

namespace Hhs.Simulation.Tests.Peers.Ruled;

/// <summary>A modified app's command. It encrypts any operation, and asks neither the rules nor the device's present right.</summary>
/// <param name="Operation">The decrypted payload.</param>
/// <param name="Hashes">The number of entries that it builds. It writes the one with the lowest rank.</param>
/// <param name="Withholding">If not null, the entry has a new key, and this draws the few readers who get it.</param>
internal sealed record UncheckedWrite(Literal.Map Operation, int Hashes, Random? Withholding) : IMemberCommand
{
    public IEnumerable<Literal.Map>? Entries(MemberView members, Func<DagVersion> on, out Reject why)
    {
        why = default;
        if (members.At(on()) is not { At.Tips.Length: > 0 }) return MemberMessages.Refuse("the device has no key", out why);
        if (Withholding is not null) return [WithKeyForFew(members, on(), Withholding)];
        var heads = members.Outer.Scope.Log.PositionOf(on());
        var candidates = Enumerable.Range(0, Hashes).Select(_ => members.Entries(Operation, [], on).First());
        return [candidates.MinBy(payload => Rank.Of(0, members.Outer.Id, Entry.Make(payload, heads).Hash))!];
    }

    private Literal.Map WithKeyForFew(MemberView members, DagVersion on, Random random)
    {
        var (obj, own, salt) = (members.Outer, members.WritingKey, ContentHash.Parse(PrivateOperations.Name(random)));
        var (contents, shown) = members.At(on)!.Value;
        // With the usual label, the device derives the key again, and answers requests for it. With another, only the few readers ever can.
        byte[] seed = own.Derive(random.Pick(["seed", "forgotten"]), salt.ToBytes());
        var epoch = Keyring.NameOf(seed, own.Id, salt);
        var readers = KeyRecipient.At(obj, on).Where(_ => random.Next(5) == 0);
        byte[] boxes = [.. readers.SelectMany(reader => KeyBox.CreateLong(own, salt, reader, seed, epoch, obj.Id))];
        byte[] plain = JsonText.Write(Literal.Map.Of(("do", Operation), ("on", contents.Scope.Log.PositionOf(shown).ToLiteral())));
        var payload = Literal.Map.Of(
            ("action", "seal"),
            ("salt", salt.ToString()),
            ("keys", new EpochKeys(epoch, new Dictionary<ContentHash, ContentHash>(), null, [], boxes).ToLiteral()),
            ("content", Literal.Map.Of(("epoch", epoch.ToString()), ("text", ContentCipher.Encrypt(plain, seed, obj.Id, own.Id, salt)))));
        return BoundSignature.Sign(payload, own.Signing, obj.Scope, obj.TypeId, obj.Scope.Log.PositionOf(on));
    }
}
