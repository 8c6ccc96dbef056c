using System.Text;
using Hhs.Actors.Journal;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Private;

/// <summary>All forms in which a recovery phrase could be left on a device, and the settings of the release that stored it whole.</summary>
internal sealed class PhraseTraces(SecretKey person, SecretKey identity)
{
    private byte[] Seed
    {
        get
        {
            byte[] seed = new byte[SecretKey.SeedBytes];
            person.CopySeedTo(seed);
            return seed;
        }
    }

    private byte[] Hidden => KeyDerivation.Xor(Seed, new MemberSecret(identity).Derive("words", person.PublicKey.KeyId.Hash.ToBytes()));

    /// <summary>The forms that are in these bytes. Half of one counts, since a database can spread a value over pages.</summary>
    public string[] In(params IEnumerable<byte[]> files)
    {
        (string Name, byte[] Bytes)[] forms =
        [
            ("words", Encoding.ASCII.GetBytes(string.Join(' ', RecoveryPhraseWords.Write(person)))), ("seed", Seed), ("hidden", Hidden),
            ("seed in Base64", Encoding.ASCII.GetBytes(Convert.ToBase64String(Seed))), (AsReleased, Encoding.ASCII.GetBytes(Convert.ToBase64String(Hidden))),
        ];
        var all = files.ToList();
        return [.. forms.Where(form => form.Bytes.Chunk(form.Bytes.Length / 2).Take(2).Any(IsThere)).Select(form => form.Name)];

        bool IsThere(byte[] half) => all.Any(file => file.AsSpan().IndexOf(half) >= 0);
    }

    /// <summary>Writes the person as the release without key files did.</summary>
    /// <param name="journal">The store.</param>
    /// <param name="isForgotten">Whether the phrase was typed back there, too.</param>
    public void WriteAsReleased(IJournal journal, bool isForgotten)
    {
        var kept = Literal.Map.Of(("card", Card.Create(new(person), new(identity)).Map), ("owner", Owner.Create(new(person))));
        journal.PutSetting(StoreKeys.Person, JsonText.Write(kept.With("secret", Convert.ToBase64String(Hidden))));
        if (isForgotten) journal.PutSetting(StoreKeys.Person, JsonText.Write(kept));
    }

    /// <summary>All files of a folder. Locks are empty, and cannot be opened.</summary>
    public static IEnumerable<byte[]> FilesIn(string folder) =>
        new DirectoryInfo(folder).GetFiles("*", SearchOption.AllDirectories).Where(file => file.Length > 0).Select(file =>
        {
            using var stream = file.Open(FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            using var bytes = new MemoryStream();
            stream.CopyTo(bytes);
            return bytes.ToArray();
        });

    public const string AsReleased = "hidden in Base64";
}
