using System.Security.Cryptography;
using System.Text;
using Hhs.Model;
using Hhs.Model.Identity;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>The users and keys of all histories. They are few, so that random entries often concern the same ones.</summary>
internal static class Cast
{
    private static readonly Dictionary<string, string> Names = [];
    private static readonly Dictionary<User, Card> Cards = [];

    /// <summary>The owner or creator.</summary>
    public static readonly User Ann = NewUser("Ann");

    /// <summary>A device of the owner that a thief has.</summary>
    public static readonly User Tablet = new(Ann.Person, NewKey("tablet"));

    /// <summary>An honest member.</summary>
    public static readonly User Bob = new(NewKey("Bob"), NewKey("Bob's phone", seed: "9515"));

    /// <summary>An honest user who never manages. Hostile managers can add this user too.</summary>
    public static readonly User Carl = NewUser("Carl");

    /// <summary>An honest user who is admitted last.</summary>
    public static readonly User Newcomer = NewUser("Nina");

    public static readonly User[] Hostile = [NewUser("Eve"), NewUser("Max"), NewUser("Mia")];

    /// <summary>Further names of the hostile users, which no manager adds.</summary>
    public static readonly User[] Invented = [NewUser("Ida"), NewUser("Ivo")];

    /// <summary>A hostile key whose id begins with the same four bytes as that of Bob's device.</summary>
    public static readonly MemberSecret Twin = NewKey("twin", seed: "74115");

    /// <summary>The links that honest members open.</summary>
    public static readonly MemberSecret[] Links = [NewKey("link 1"), NewKey("link 2")];

    /// <summary>A link that only hostile members open.</summary>
    public static readonly MemberSecret HostileLink = NewKey("link 3");

    public static string NameOf(string id) => Names.GetValueOrDefault(id, id);

    public static string Name(this MemberSecret key) => NameOf(key.Id);

    public static byte[] Seed(this MemberSecret key)
    {
        byte[] seed = new byte[SecretKey.SeedBytes];
        key.Signing.CopySeedTo(seed);
        return seed;
    }

    private static User NewUser(string name) => new(NewKey(name), NewKey($"{name}'s phone"));

    private static MemberSecret NewKey(string name, string? seed = null)
    {
        var key = new MemberSecret(SecretKey.FromSeed(SHA256.HashData(Encoding.UTF8.GetBytes(seed ?? name))));
        Names.Add(key.Id, name);
        return key;
    }

    /// <summary>A person and one device.</summary>
    public sealed record User(MemberSecret Person, MemberSecret Device)
    {
        public Card Card => Cards.GetValueOrDefault(this) ?? (Cards[this] = Card.Create(Person, Device));

        public override string ToString() => $"{Person.Name()} with {Device.Name()}";
    }
}
