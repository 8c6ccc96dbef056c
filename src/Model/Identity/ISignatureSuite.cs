namespace Hhs.Model;

/// <summary>A signature algorithm. Each serialized public key contains the name of its algorithm.</summary>
internal interface ISignatureSuite
{
    /// <summary>The name in serialized keys, such as <c>ed25519</c>.</summary>
    string Name { get; }

    /// <summary>Returns true if the signature is valid. Returns false, and never throws, for a malformed key or signature.</summary>
    bool Verify(ReadOnlySpan<byte> key, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature);
}

/// <summary>The supported signature algorithms.</summary>
internal static class SignatureSuites
{
    /// <summary>Returns the algorithm with the given name, or null if it is unsupported.</summary>
    /// <remarks>
    /// Keys of an unsupported algorithm can be stored and referred to, but no signature verifies with them.
    /// The TypeScript version also supports <c>ml-dsa-65</c> and <c>ed25519+ml-dsa-65</c>. Source: docs/protocol/identities.md#public-keys.
    /// </remarks>
    public static ISignatureSuite? Find(string name) => name == Ed25519.Suite.Name ? Ed25519.Suite : null;
}
