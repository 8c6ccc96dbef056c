using System.Text;
using System.Text.Json.Serialization;

namespace Hhs.Actors.Audiences;

/// <summary>An object's allow list: the peers to which a node offers the object. To all other peers, the node appears not to have it.</summary>
/// <remarks>The list restricts only this node. Any peer that has the object can pass it on.</remarks>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
[JsonDerivedType(typeof(Everyone), "everyone")]
[JsonDerivedType(typeof(Keys), "keys")]
[JsonDerivedType(typeof(Holders), "holders")]
public abstract record Audience
{
    private Audience() { }   // The hierarchy is closed: the nested records are the only kinds.

    /// <summary>Allows every peer that asks for the object. This is the default.</summary>
    public sealed record Everyone : Audience;

    /// <summary>Allows the peers with these keys.</summary>
    public sealed record Keys(IReadOnlyCollection<KeyId> KeyIds) : Audience;

    /// <summary>
    /// Allows the peers that hold the given permission in a permissions object, and the creators of that permissions object.
    /// The allowed peers change as this node receives grants and revocations.
    /// </summary>
    public sealed record Holders(ContentHash CapabilityObject, string Capability) : Audience;

    /// <summary>Returns the text that is saved in the store.</summary>
    internal byte[] Write() => Encoding.UTF8.GetBytes(this switch
    {
        Keys(var keys) => string.Join(' ', ["keys", .. keys.Select(k => k.ToString())]),
        Holders(var caps, var capability) => $"holders {caps} {capability}",
        _ => "everyone",
    });

    /// <summary>Parses the output of <see cref="Write"/>. Returns null if the text is malformed.</summary>
    internal static Audience? Read(ReadOnlySpan<byte> text)
    {
        string[] parts = Encoding.UTF8.GetString(text).Split(' ', 3);
        switch (parts[0])
        {
            case "everyone": return new Everyone();
            case "keys":
                var keys = new List<KeyId>();
                foreach (string part in Encoding.UTF8.GetString(text).Split(' ').Skip(1))
                {
                    if (!KeyId.TryParse(part, out var key)) return null;
                    keys.Add(key);
                }
                return new Keys(keys);
            case "holders" when parts.Length == 3 && ContentHash.TryParse(parts[1], out var caps): return new Holders(caps, parts[2]);
            default: return null;
        }
    }
}
