using System.Text;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Set;
using Hhs.Protocols;

namespace Hhs.Simulation.Tests.Peers.Roles;

/// <summary>A member who writes payloads as no text may be, too long, too deep or with something behind them, or spells and signs them as another version does.</summary>
internal sealed class TextLiar(PeerWorld world, string name, int seed, Team team) : HostilePeer(world, name, seed, team)
{
    protected override SecretKey Key => Team.Members[0];

    protected override double TurnMs => 3000;

    protected override void Speak(Line line)
    {
        if (Peek(line.Object) is not { } replica) return;
        var position = replica.Log.Frontier;
        line.Say(Random.Next(2) == 0 ? OfOtherVersion(replica) : News(position, [new EntryText(default, position, Texts[Random.Next(Texts.Length)])]));
    }

    // Control characters and long arrays have another hash in each spelling.
    private byte[] OfOtherVersion(Replica replica)
    {
        var (at, position) = (replica.Log.FrontierVersion, replica.Log.Frontier);
        Literal element = $"\u0001{Random.Next()}";
        if (Random.Next(2) == 0) element = new Literal.Array([.. Enumerable.Repeat(element, 11)]);
        var add = SetPayloads.Add(element);
        var other = replica.Rules.Spelling == Spelling.Rfc8785 ? RuleSet.D3c0937 : RuleSet.Newest;
        var entry = Random.Next(3) switch
        {
            0 => Entry.Make(add, position, other.Spelling),
            1 => Operations.Entry(replica, Operations.Sign(replica.Object!, add, at, Key), position),
            _ => Operations.Entry(replica, SignedAs(other, SetPayloads.Add($"{Random.Next()}"), replica), position),
        };
        return News([entry.Hash], entry);
    }

    private Literal.Map SignedAs(RuleSet rules, Literal.Map payload, Replica replica)
    {
        var authored = payload.With(SignedPayload.Author, Key.KeyId.ToString());
        return authored.With(SignedPayload.Signature, Convert.ToBase64String(Key.Sign(TypeScriptSignature.MessageOf(authored, rules, replica.Object!.Scope, replica.Log.Frontier))));
    }

    private static byte[] Nested(int depth) => Encoding.ASCII.GetBytes($"{{\"a\":{new string('[', depth)}{new string(']', depth)}}}");

    private static readonly byte[][] Texts =
    [
        Nested(Limits.JsonTextDepthMax), Nested(Limits.TypeScriptDepthMax), "{} {}"u8.ToArray(),
        Encoding.ASCII.GetBytes($"\"{new string('a', Limits.PayloadBytesMax)}\""),
        Encoding.ASCII.GetBytes($"{{\"a\":[{string.Join(',', Enumerable.Repeat("1e20", 50_000))}]}}"),   // a number that others write in 21 digits
    ];
}
