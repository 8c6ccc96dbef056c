using System.Collections.Concurrent;
using System.Text;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Types.Sealed;

namespace Hhs.Groups.Tests;

/// <summary>A person whose keys follow from her name. They are cached, because box keys are slow to derive.</summary>
internal sealed class TestPerson(string name)
{
    private static readonly ConcurrentDictionary<string, MemberSecret> Secrets = [];

    public MemberSecret Phrase { get; } = SecretOf(name);

    public KeyId Id => Phrase.Signing.KeyId;

    public ReaderCard PhraseCard => field ??= ReaderCard.OfPhrase(Owner.Create(Phrase));

    public static MemberSecret SecretOf(string name) =>
        Secrets.GetOrAdd(name, _ => new(SecretKey.FromSeed(ContentHash.Of(Encoding.UTF8.GetBytes(name)).ToBytes())));

    public ReaderCard CardOf(MemberSecret device) => ReaderCard.Of(Card.Create(Phrase, device));
}
