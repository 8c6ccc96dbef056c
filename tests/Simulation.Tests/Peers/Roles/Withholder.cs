using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Tests.States.Oracle;

namespace Hhs.Simulation.Tests.Peers.Roles;

/// <summary>A member of the private object who writes under keys that he gives to some of the others, or to nobody.</summary>
internal sealed class Withholder(PeerWorld world, string name, int seed, Team team) : Insider(world, name, seed, team)
{
    protected override IEnumerable<(Literal.Map, DagVersion)> Write(PrivateObject obj, DagLog log)
    {
        var on = Earlier(log);
        if (PrivateOperations.SideOf(obj, Device).At(on) is not var (said, shown) || shown.Tips.Length == 0) return [];
        var salt = ContentHash.Parse(PrivateOperations.Name(Random));
        byte[] seed = Device.Derive("seed", salt.ToBytes());
        var epoch = Keyring.NameOf(seed, Device.Id, salt);
        byte[] some = [.. KeyRecipient.At(obj, on).Where(_ => Random.Next(3) == 0).SelectMany(reader => KeyBox.CreateLong(Device, salt, reader, seed, epoch, obj.Id))];
        string text = ContentCipher.Encrypt(JsonText.Write(Literal.Map.Of(("do", RandomOperations.Next(said, shown, Random)))), seed, obj.Id, Device.Id, salt);
        return [Forgery(obj, salt, on, ("keys", new EpochKeys(epoch, new Dictionary<ContentHash, ContentHash>(), null, [], some).ToLiteral()), ("content", Literal.Map.Of(("epoch", epoch.ToString()), ("text", text))))];
    }
}
