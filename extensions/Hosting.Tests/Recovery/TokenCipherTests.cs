using Hhs.Login;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Recovery;

/// <summary>The tokens that devices carry for a server. Release 2a11380e has made the constants.</summary>
public sealed class TokenCipherTests
{
    private readonly TokenCipher _cipher = new(SecretKey.FromSeed(new byte[SecretKey.SeedBytes]));

    [Fact]
    public void A_mark_has_its_released_bytes()
    {
        var mark = new StoreMark("line", new(2027, 1, 31, 12, 0, 0, TimeSpan.Zero), [new("here"), new("gone") { HasLeft = true }]);
        var read = _cipher.DecryptMark(Mark)!;

        Assert.Equal(Mark, _cipher.Encrypt(mark));
        Assert.Equal((mark.Line, mark.Time), (read.Line, read.Time));
        Assert.Equal(mark.Devices, read.Devices);
    }

    [Fact]
    public void A_decision_and_a_digest_have_their_released_bytes()
    {
        var (decision, digest) = (new Decision(DecisionKind.Deletion, ContentHash.Of("a"u8), 5), new DecisionDigest([new(1, 2), new(3, 4), new(5, 6)]));

        Assert.Equal((Record, Digest), (_cipher.Encrypt(decision), _cipher.Encrypt(digest)));
        Assert.Equal(decision, _cipher.DecryptRecord(Record));
        Assert.Equal(digest.Cursors, _cipher.DecryptDigest(Digest)!.Cursors);
    }

    [Fact]
    public void The_record_of_a_generation_has_its_released_bytes_and_counts_only_for_its_name()
    {
        var record = new GenerationHistory(new() { Number = 5, Origin = 4 }, Time: 6, CompleteFrom: 0, []);

        Assert.Equal(Generation, _cipher.Encrypt("boards/a", record));
        Assert.Equal(record.ToBytes(), _cipher.DecryptGeneration("boards/a", Generation)!.ToBytes());
        Assert.Null(_cipher.DecryptGeneration("boards/b", Generation));
    }

    [Theory]
    [InlineData(Mark, 1), InlineData(Record, 1), InlineData(Digest, 1), InlineData(Generation, 1)]
    [InlineData("", 0), InlineData("AAAA", 0), InlineData("not base64!", 0)]
    public void A_text_passes_for_at_most_one_kind_of_token(string text, int kindCount)
    {
        object?[] read = [_cipher.DecryptMark(text), _cipher.DecryptRecord(text), _cipher.DecryptDigest(text), _cipher.DecryptGeneration("boards/a", text)];

        Assert.Equal(kindCount, read.Count(token => token is not null));
    }

    private const string Mark = "RHF7bwzB8UJlVbU6rM1jrvtxAfnrOdWLJ0tjur5pGnGQxaUyh3qtfl9GUzg6-YbDO4ZSJ2RDJh-wD0P1Biw";
    private const string Record = "lhzXZhXuWKT4qc84JwS1KPqvvFW/rSZ8bm7Xme//7EMKKqR/MImMlL+Ry/b83PH7zcRHnVVlGHFOJNWfT0anAsT5YUKo";
    private const string Digest = "PEZ11MFDJJDZ6vNMTI3mrZA+2zOuwjMvDOmdpc/+bjXAik/Fp77PRmwcbSf1LRx0VYwuo3DON6X1yKh3AFthZF+dsO07AgVDG2rEkQ==";
    private const string Generation = "bqGlc3YcwQfHY+Dt+VzIMY8HvaClfRV8KDWGan3YaVldt0HL0vPr3QaDMtMJOmx12+9/VfFqn0rza2oVkzevN3mM";
}
