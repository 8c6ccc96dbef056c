using System.Text;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Simulation.Tests.Peers.Roles;

/// <summary>A member of the private object who hands out false keys, false older ones in them, and garbage under good ones.</summary>
internal sealed class FalseGiver(PeerWorld world, string name, int seed, Team team) : Insider(world, name, seed, team)
{
    protected override IEnumerable<(Literal.Map, DagVersion)> Write(PrivateObject obj, DagLog log)
    {
        var on = Earlier(log);
        var keys = new Keyring(obj, Device);
        keys.CatchUp();
        ContentHash[] known = [.. keys.UncarriedEpochs];
        if (known.Length == 0) return [];
        var epoch = known[Random.Next(known.Length)];
        switch (Random.Next(4))
        {
            case 0:   // boxes in which there is nothing, for whoever reads
                byte[] boxes = [.. KeyRecipient.At(obj, on).SelectMany(Empty)];
                return [Forgery(obj, on, ("keys", Literal.Map.Of(("epoch", epoch.ToString()), ("long", Convert.ToBase64String(boxes)))))];
            case 1:   // an epoch of his own that is said to carry the others
                var salt = ContentHash.Parse(PrivateOperations.Name(Random));
                byte[] seed = Device.Derive("seed", salt.ToBytes());
                var made = Keyring.NameOf(seed, Device.Id, salt);
                var carries = known.ToDictionary(older => older, _ => ContentHash.Parse(PrivateOperations.Name(Random)));
                byte[] full = [.. KeyRecipient.At(obj, on).SelectMany(reader => Random.Next(3) == 0 ? Empty(reader) : KeyBox.CreateLong(Device, salt, reader, seed, made, obj.Id))];
                return [Forgery(obj, salt, on, ("keys", new EpochKeys(made, carries, null, [], full).ToLiteral()), ("content", Text(obj, made, seed, salt)))];
            case 2:   // the name of an epoch that is there
                return [Forgery(obj, on, ("keys", new EpochKeys(epoch, new Dictionary<ContentHash, ContentHash>(), null, [], []).ToLiteral()))];
            default:
                salt = ContentHash.Parse(PrivateOperations.Name(Random));
                return [Forgery(obj, salt, on, ("content", Text(obj, epoch, keys.SeedOf(epoch)!, salt)))];
        }
    }

    private static byte[] Empty(KeyRecipient to) => [.. to.Id.ToBytes()[..4], .. new byte[KeyBox.LongBytes - 4]];

    private Literal.Map Text(PrivateObject obj, ContentHash epoch, byte[] seed, ContentHash salt)
    {
        string text = Random.Next(4) == 0 ? new string('A', Random.Next(2_000)) : ContentCipher.Encrypt(Encoding.UTF8.GetBytes(Texts[Random.Next(Texts.Length)]), seed, obj.Id, Device.Id, salt);
        return Literal.Map.Of(("epoch", epoch.ToString()), ("text", text));
    }

    private static readonly string[] Texts = ["", "no JSON", "{}", "{\"do\":{}}", "{\"do\":{\"action\":\"add\"}}", "{\"do\":{},\"more\":1}", "{\"do\":{},\"on\":{}}", "{\"do\":{\"action\":\"create\"}}"];
}
