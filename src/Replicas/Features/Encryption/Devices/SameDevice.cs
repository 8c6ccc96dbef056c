using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Node;

/// <summary>Proof in home that a member key and a node's key are on one device, so that a removal by either removes both.</summary>
/// <remarks>Both keys sign it: otherwise a stolen device could take others along when it is removed. Source: docs/protocol/private.md#home.</remarks>
internal static class SameDevice
{
    /// <summary>The field that says so.</summary>
    public static (string Field, Literal.Map Value) Make(SecretKey node, SecretKey member)
    {
        var said = Literal.Map.Of(("member", member.PublicKey.ToBase64()), ("node", node.PublicKey.ToBase64()));
        var signed = said.With("byMember", Statement.Sign(said, Protocol, member)).With("byNode", Statement.Sign(said, Protocol, node));
        return ($"{Kind} {member.KeyId}", signed);
    }

    /// <summary>All keys of the device that has a key, that one included.</summary>
    public static IReadOnlySet<KeyId> KeysOf(HomeRecord home, KeyId key)
    {
        var pairs = home.Of(Kind).Select(field => Read(field.Value)).OfType<(KeyId Node, KeyId Member)>().ToArray();
        var nodes = pairs.Where(pair => pair.Member == key).Select(pair => pair.Node).Append(key).ToHashSet();
        return nodes.Union(pairs.Where(pair => nodes.Contains(pair.Node)).Select(pair => pair.Member)).ToHashSet();
    }

    private static (KeyId Node, KeyId Member)? Read(Literal.Map value)
    {
        if (Statement.ReadKey(value.Text("node")) is not { } node || Statement.ReadKey(value.Text("member")) is not { } member) return null;
        var said = value.Without("byMember").Without("byNode");
        bool isSigned = Statement.IsSigned(said, Protocol, value.Text("byNode"), node) && Statement.IsSigned(said, Protocol, value.Text("byMember"), member);
        return isSigned ? (node.KeyId, member.KeyId) : null;
    }

    /// <summary>Kind of these fields.</summary>
    public const string Kind = "key";

    private const string Protocol = "hhs-actors/same-device/v1";
}
