using FsCheck;
using FsCheck.Fluent;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Protocols.Tests.Invitation;

public sealed class InvitationTests
{
    [Fact]
    public void An_invitation_round_trips_as_a_URI_and_as_words() => Prop.ForAll(Invitations, invitation =>
    {
        byte[] bytes = Bytes(invitation);
        Assert.True(InvitationUri.TryRead(InvitationUri.Write(bytes), out byte[] fromUri, out _));
        Assert.Equal(bytes, fromUri);
        Assert.True(InvitationWords.TryRead(string.Join(' ', InvitationWords.Write(bytes)).ToUpperInvariant(), out byte[] fromWords, out _));
        Assert.Equal(bytes, fromWords);
        Assert.True(InvitationCodec.TryRead(bytes, out var read, out _));
        Assert.Equal(Describe(invitation), Describe(read));
    }).QuickCheckThrowOnFailure();

    [Fact]
    public void Changing_any_byte_of_an_invitation_fails_its_checksum() =>
        Prop.ForAll(Invitations, Gen.Choose(0, int.MaxValue - 1).ToArbitrary(), Gen.Choose(1, 255).ToArbitrary(), (invitation, where, what) =>
    {
        byte[] bytes = Bytes(invitation);
        bytes[where % bytes.Length] ^= (byte)what;
        Assert.False(InvitationCodec.TryRead(bytes, out _, out var why));
        Assert.Equal(RejectCode.HashMismatch, why.Code);
    }).QuickCheckThrowOnFailure();

    [Fact]
    public void Altered_invitation_bytes_with_a_valid_checksum_are_either_canonical_or_refused() =>
        Prop.ForAll(Invitations, Gen.Choose(0, int.MaxValue - 1).ToArbitrary(), Gen.Choose(1, 255).ToArbitrary(), (invitation, where, what) =>
    {
        byte[] bytes = Bytes(invitation);
        bytes[where % (bytes.Length - 4)] ^= (byte)what;
        Seal(bytes);
        if (InvitationCodec.TryRead(bytes, out var read, out var why)) Assert.Equal(bytes, Bytes(read));
        else Assert.Contains(why.Code, new[] { RejectCode.Malformed, RejectCode.Unsupported });
    }).QuickCheckThrowOnFailure();

    [Fact]
    public void Parsing_arbitrary_text_or_bytes_as_an_invitation_never_throws() =>
        Prop.ForAll(ArbMap.Default.ArbFor<string>(), ArbMap.Default.ArbFor<byte[]>(), (text, bytes) =>
    {
        string given = text ?? "";
        foreach (string typed in new[] { given, "hhs:" + given, $"{given} bada bado" })
        {
            if (!InvitationUri.TryRead(typed, out byte[] fromUri, out var why)) Assert.NotEmpty(why.Detail);
            else Assert.False(InvitationCodec.TryRead(fromUri, out _, out _));
            if (!InvitationWords.TryRead(typed, out _, out why)) Assert.NotEmpty(why.Detail);
            InvitationWords.LooksLike(typed);
        }
        Assert.False(InvitationCodec.TryRead(bytes, out _, out _));
    }).QuickCheckThrowOnFailure();

    [Fact]
    public void Each_12_bit_value_has_its_own_four_letter_invitation_word()
    {
        byte[] all = new byte[4096 / 2 * 3];
        for (int i = 0; i < 4096; i += 2)
        {
            (all[i / 2 * 3], all[(i / 2 * 3) + 1], all[(i / 2 * 3) + 2]) = ((byte)(i >> 4), (byte)(((i & 0xF) << 4) | ((i + 1) >> 8)), (byte)(i + 1));
        }
        var words = InvitationWords.Write(all);
        Assert.Equal(4096, words.Distinct().Count());
        Assert.Equal(("baba", "babi", "yuyu"), (words[0], words[1], words[4095]));
        Assert.DoesNotContain(words, word => word.Length != 4);
    }

    [Theory]
    [InlineData("{0}.")]
    [InlineData("<{0}>,")]
    [InlineData("\u201c{0}\u201d ")]
    [InlineData("> {0}", "\r\n> ")]
    [InlineData("{0}", "=\n")]
    [InlineData("\ufeff{0}\r\n", "\r\n")]
    public void An_invitation_is_parsed_despite_quoting_and_line_wrapping_by_a_mail_program(string around, string wrap = "")
    {
        byte[] bytes = Bytes(Simple);
        string mailed = around.Replace("{0}", string.Join(wrap, InvitationUri.Write(bytes).Chunk(72).Select(line => new string(line))), StringComparison.Ordinal);
        Assert.True(InvitationUri.LooksLike(mailed));
        Assert.True(InvitationUri.TryRead(mailed, out byte[] read, out var why), why.Detail);
        Assert.Equal(bytes, read);
        string words = around.Replace("{0}", string.Join(wrap + " ", InvitationWords.Write(bytes)), StringComparison.Ordinal);
        Assert.False(InvitationUri.LooksLike(words));
        Assert.True(InvitationWords.TryRead(words, out read, out why), why.Detail);
        Assert.Equal(bytes, read);
    }

    [Fact]
    public void An_invitation_of_an_unknown_version_is_refused_with_its_version_number()
    {
        byte[] bytes = Bytes(Simple);
        bytes[0] = 3;
        Seal(bytes);
        Assert.False(InvitationCodec.TryRead(bytes, out _, out var why));
        Assert.Equal(RejectCode.Unsupported, why.Code);
        Assert.Contains("version 3", why.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void The_encoding_of_an_invitation_matches_a_fixed_example()
    {
        byte[] bytes = Bytes(Simple);
        Assert.Equal("hhs:ARERERERERERERERERERERERERERERERERERERERERERBHR5cGUBIiIiIiIiIiIiIiIiIiIiIiIiIiIiIiIiIiIiIiIiIiIBAADAAAIHD6AAAACG1gKZ", InvitationUri.Write(bytes));   // written by hand, from the description
        Assert.Equal("bahi dahi dahi dahi", string.Join(' ', InvitationWords.Write(bytes).Take(InvitationWords.HintWords)));
        Assert.Equal("foki", InvitationWords.Write(bytes)[^1]);
    }

    [Fact]
    public void An_access_invitation_carries_its_secret_after_the_object_id_and_does_not_print_the_secret()
    {
        byte[] secret = [.. Enumerable.Repeat((byte)0x33, 32)], plain = Bytes(Simple);
        byte[] bytes = Bytes(Simple with { Link = SecretKey.FromSeed(secret) });
        Assert.Equal<byte>([2, .. plain[1..33], .. secret, .. plain[33..^4].AsSpan().TrimEnd((byte)0)], bytes.AsSpan(0, bytes.Length - 4).TrimEnd((byte)0).ToArray());
        Assert.True(InvitationCodec.TryRead(bytes, out var read, out _));
        var again = new byte[32];
        read.Link!.CopySeedTo(again);
        Assert.Equal(secret, again);
        Assert.DoesNotContain("MzMz", read.ToString(), StringComparison.Ordinal);   // a log that prints it does not let in its readers
        byte[] cut = bytes[..42];
        Seal(cut);
        Assert.False(InvitationCodec.TryRead(cut, out _, out var why));
        Assert.Equal(RejectCode.Malformed, why.Code);
    }

    [Fact]
    public void The_first_words_of_an_invitation_in_word_form_tell_invitations_apart_and_are_not_enough_to_join()
    {
        var words = InvitationWords.Write(Bytes(Simple));
        Assert.False(InvitationWords.TryRead(string.Join('-', words.Take(InvitationWords.HintWords)), out _, out var why));
        Assert.Contains("not to join", why.Detail, StringComparison.Ordinal);
        Assert.NotEqual(words.Take(InvitationWords.HintWords), InvitationWords.Write(Bytes(Simple with { Object = Hash(9) })).Take(InvitationWords.HintWords));
    }

    [Fact]
    public void A_mistyped_invitation_word_is_reported_with_its_position()
    {
        string[] words = [.. InvitationWords.Write(Bytes(Simple))];
        words[6] = "word";
        Assert.False(InvitationWords.TryRead(string.Join(' ', words), out _, out var why));
        Assert.StartsWith("word 7 is mistyped", why.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("http://a.example:1")]
    [InlineData("ws://a.example:0")]
    [InlineData("tcp://a.example")]
    [InlineData("ws://user@a.example:1")]
    [InlineData("ws://a.example:1/#part")]
    [InlineData("ws://[fe80::1%25eth0]:1")]
    [InlineData("nonsense")]
    public void An_address_that_an_invitation_cannot_hold_is_refused(string text) => Assert.False(InvitedEndpoint.TryParse(text, out _, out string why) || why.Length == 0);

    [Theory]
    [InlineData("ws://192.0.2.7:4000", "ws://192.0.2.7:4000")]
    [InlineData("ws://192.0.2.7:4000/", "ws://192.0.2.7:4000")]
    [InlineData("wss://A.example", "wss://a.example:443")]
    [InlineData("wss://a.example/hhs?x=1", "wss://a.example:443/hhs?x=1")]
    [InlineData("tcp://[2001:DB8:0:0::1]:9", "tcp://[2001:db8::1]:9")]
    public void Invitation_addresses_are_normalized_to_one_canonical_form(string text, string canonical)
    {
        Assert.True(InvitedEndpoint.TryParse(text, out var endpoint, out _));
        Assert.Equal(canonical, endpoint.ToString());
        Assert.True(InvitedEndpoint.TryParse(canonical, out var again, out _));
        Assert.Equal(endpoint, again);
    }

    [Fact]
    public void Writing_an_invitation_beyond_its_limits_is_refused()
    {
        Assert.True(InvitedEndpoint.TryParse($"ws://{new string('a', 63)}.{new string('b', 63)}.{new string('c', 63)}:1/{new string('p', 100)}", out var longest, out _));
        var peer = new InvitedPeer(Hash(1), [longest, longest, longest, longest]);
        foreach (var tooMuch in new[]
        {
            Simple with { Peers = [.. Enumerable.Repeat(new InvitedPeer(Hash(1), []), 9)] }, Simple with { Trackers = [.. Enumerable.Repeat(new InvitedTracker(null, longest), 9)] },
            Simple with { Peers = [peer, peer] }, Simple with { TypeName = new string('t', 65) }, Simple with { TypeName = "a b" }, Simple with { Peers = [peer with { Endpoints = [longest, .. peer.Endpoints] }] },
        })
        {
            Assert.False(InvitationCodec.TryWrite(tooMuch, out byte[] bytes, out var why));
            Assert.Equal((RejectCode.OverLimit, 0), (why.Code, bytes.Length));
        }
    }

    private static ContentHash Hash(byte with) => ContentHash.FromDigest([.. Enumerable.Repeat(with, 32)]);

    private static ObjectInvitation Simple { get; } = new(Hash(0x11), "type", [new(Hash(0x22), [Endpoint("ws://192.0.2.7:4000")])], []);

    private static InvitedEndpoint Endpoint(string text) => InvitedEndpoint.TryParse(text, out var endpoint, out string why) ? endpoint : throw new ArgumentException(why);

    private static byte[] Bytes(ObjectInvitation invitation)
    {
        Assert.True(InvitationCodec.TryWrite(invitation, out byte[] bytes, out var why), why.Detail);
        return bytes;
    }

    private static void Seal(byte[] bytes) => ContentHash.Of([.. "hhs invitation:"u8, .. bytes[..^4]]).ToBytes()[..4].CopyTo(bytes, bytes.Length - 4);

    private static string Describe(ObjectInvitation of) =>
        $"{of.Object} {of.Link} {of.TypeName} {string.Join(';', of.Peers.Select(p => $"{p.KeyId}={string.Join(',', p.Endpoints)}"))} {string.Join(';', of.Trackers.Select(t => $"{t.KeyId}@{t.Endpoint}"))}";

    private static readonly Gen<ContentHash> Hashes = Gen.Choose(0, 255).Select(b => (byte)b).ArrayOf(32).Select(b => ContentHash.FromDigest(b));

    private static readonly Gen<InvitedEndpoint> Endpoints =
        from scheme in Gen.Elements("ws", "wss", "tcp")
        from host in Gen.Elements("192.0.2.7", "255.255.255.255", "a.example", "[2001:db8::7]", "localhost", "0.0.0.0")
        from port in Gen.Choose(1, 65_535)
        from path in Gen.Elements("", "/hhs", "/a/b?c=d")
        select Endpoint($"{scheme}://{host}:{port}{path}");

    private static readonly Arbitrary<ObjectInvitation> Invitations = (
        from id in Hashes
        from type in Gen.Elements("", "hhs/text_v1", "x")
        from peers in (from key in Hashes from count in Gen.Choose(0, 3) from endpoints in Endpoints.ArrayOf(count) select new InvitedPeer(key, endpoints)).ListOf(2)
        from trackers in (from named in Gen.Elements(true, false) from key in Hashes from endpoint in Endpoints select new InvitedTracker(named ? key : null, endpoint)).ArrayOf(2)
        from peerCount in Gen.Choose(0, 2)
        from trackerCount in Gen.Choose(0, 2)
        from hasLink in Gen.Elements(true, false)
        select new ObjectInvitation(id, type, [.. peers.Take(peerCount)], [.. trackers.Take(trackerCount)])
        {
            Link = hasLink ? SecretKey.FromSeed(id.ToBytes()) : null,
        }).ToArbitrary();
}
