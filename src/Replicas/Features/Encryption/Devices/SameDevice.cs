namespace Hhs.Replicas;

/// <summary>
/// A signed proof that two keys belong to one device: its node key, and a key that it uses in private objects. Revoking either key then revokes both.
/// </summary>
/// <remarks>
/// Both keys must sign the proof. Otherwise a stolen device could claim another device's key as its own, and revoking the stolen device
/// would revoke that device too. Source: docs/protocol/private.md#home.
/// </remarks>
internal static class SameDevice
{
    /// <summary>Creates the signed field that links the two keys.</summary>
    public static (string Field, Literal.Map Value) CreateField(SecretKey node, SecretKey member)
    {
        var statement = Literal.Map.Of(("member", member.PublicKey.ToBase64()), ("node", node.PublicKey.ToBase64()));
        var signed = statement.With("byMember", SignedStatement.Sign(statement, Protocol, member))
            .With("byNode", SignedStatement.Sign(statement, Protocol, node));
        return ($"{Kind} {member.KeyId}", signed);
    }

    /// <summary>Returns all keys of the device that has the given key, including that key.</summary>
    public static IReadOnlySet<KeyId> KeysOf(HomeRecord home, KeyId key)
    {
        var pairs = home.Of(Kind).Select(field => Read(field.Value)).OfType<(KeyId Node, KeyId Member)>().ToArray();
        var nodes = pairs.Where(pair => pair.Member == key).Select(pair => pair.Node).Append(key).ToHashSet();
        return nodes.Union(pairs.Where(pair => nodes.Contains(pair.Node)).Select(pair => pair.Member)).ToHashSet();
    }

    private static (KeyId Node, KeyId Member)? Read(Literal.Map value)
    {
        if (SignedStatement.ReadKey(value.Text("node")) is not { } node || SignedStatement.ReadKey(value.Text("member")) is not { } member) return null;
        var statement = value.Without("byMember").Without("byNode");
        bool isSigned = SignedStatement.IsSigned(statement, Protocol, value.Text("byNode"), node)
            && SignedStatement.IsSigned(statement, Protocol, value.Text("byMember"), member);
        return isSigned ? (node.KeyId, member.KeyId) : null;
    }

    /// <summary>The prefix of the field names under which these proofs are stored, as in <c>key KEYID</c>.</summary>
    public const string Kind = "key";

    private const string Protocol = "hhs-actors/same-device/v1";
}
