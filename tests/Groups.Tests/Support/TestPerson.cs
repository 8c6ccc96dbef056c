using System.Collections.Concurrent;
using System.Text;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Groups.Tests;

/// <summary>A person whose keys follow from her name. They are cached, because box keys are slow to derive.</summary>
internal sealed class TestPerson(string name)
{
    private static readonly ConcurrentDictionary<string, MemberSecret> Secrets = [];
    private static readonly ConcurrentDictionary<KeyId, string> Names = [];
    private static readonly ConcurrentDictionary<(KeyId Person, KeyId Reader), ReaderCard> Cards = [];

    public string Name => name;

    public MemberSecret Phrase { get; } = SecretOf(name);

    public KeyId Id => Phrase.Signing.KeyId;

    public ReaderCard PhraseCard => Cards.GetOrAdd((Id, Id), _ => ReaderCard.OfPhrase(Owner.Create(Phrase)));

    public static MemberSecret SecretOf(string name) => Secrets.GetOrAdd(name, Create);

    public static MemberSecret SecretOf(KeyId key) => SecretOf(NameOf(key));

    public static KeyId KeyOf(string name) => SecretOf(name).Signing.KeyId;

    public static string NameOf(KeyId key) => Names[key];

    public ReaderCard CardOf(MemberSecret device) => Cards.GetOrAdd((Id, device.Signing.KeyId), _ => ReaderCard.Of(Card.Create(Phrase, device)));

    public ReaderCard CardOf(string device) => CardOf(SecretOf(device));

    public DeviceRevocation RevocationOf(KeyId device) => DeviceRevocation.Create(Phrase, device.ToString());

    private static MemberSecret Create(string name)
    {
        var secret = new MemberSecret(SecretKey.FromSeed(ContentHash.Of(Encoding.UTF8.GetBytes(name)).ToBytes()));
        Names[secret.Signing.KeyId] = name;
        return secret;
    }
}
