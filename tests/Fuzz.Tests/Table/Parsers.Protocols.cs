using Hhs.Actors.Collections;
using Hhs.Login;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Protocols;

namespace Hhs.Fuzz.Tests;

internal static partial class Parsers
{
    private static IEnumerable<Parser> OfProtocols() =>
    [
        new("sync", ["SyncMessage.TryDecode", "SyncMessageReader.TryRead"], () => [.. Vectors.Objects("type", "requestId"), .. Vectors.Objects("type", "dagId"), .. Vectors.Objects("type", "objectId"), .. Texts("{\"type\":\"prune\"}"),
            .. Texts("{\"type\":\"same-frontier\",\"hash\":\"AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=\"}")], bytes =>
            SyncMessage.TryDecode(bytes, out var message, out var why)
                ? Reading.Taken(message is SyncMessage.Unknown ? null : () => Bytes(message.Write), message.GetType().Name) : Reading.Refused(why)) { BytesPerByte = 300 },
        new("entries", ["EntriesMessage.TryOpen", "EntriesMessage.TryRead", "EntriesMessage.TryReadHeaders"], Entries, ReadEntries) { BytesPerByte = 1_000, BytesFree = 512 << 10, Pace = 20_000 },
        new("part", ["PartMessage.TryRead", "PartCodec.TryRead"], () => PartMessages().Select(message => Bytes(message.Write)), bytes =>
            PartMessage.TryRead(bytes, out var message, out var why) ? Reading.Taken(() => Bytes(message.Write), message.GetType().Name) : Reading.Refused(why)) { BytesPerByte = 2_000 },
        new("mux", [], () => [.. Vectors.Hex("hex"), .. MuxFrames.Select(MuxCodec.Write)], bytes =>
            MuxCodec.Read(bytes) is var frame && frame is MuxFrame.Dropped(var why) ? Reading.Refused(why) : Reading.Taken(() => MuxCodec.Write(frame), frame.GetType().Name)),
        new("fields", ["FieldArray.TryRead"], () => [.. Vectors.Hex("msg1Hex"), .. Vectors.Hex("msg2Hex"), .. Vectors.Hex("msg3Hex"), .. Vectors.Hex("identityPayloadHex")], bytes =>
            FieldArray.TryRead(bytes, 2, out var fields, out bool exact, out var why) ? Reading.Taken(() => FieldArray.Write(fields), $"{fields.Length}") : Reading.Refused(why)),
        new("handshake", ["IdentityBox.TryOpen"], () => [.. Messages.Value], ReadHandshake) { BytesPerByte = 400, BytesFree = 256 << 10, Pace = 1_000 },
        new("sealed", ["SecureChannel.TryOpen", "SecureChannel.TryOpenInPlace", "CipherBox.TryOpen", "SystemCipher.TryOpen", "BouncyCastleCipher.TryOpen"], () => [Sealed([]), Sealed("a message"u8)], bytes =>
        {
            using var channel = new SecureChannel(Keys);
            using var other = new SecureChannel(Keys);
            bool isOpen = channel.TryOpenInPlace(bytes.ToArray(), out var message, out var why);
            if (bytes.Length >= SecureChannel.Overhead && isOpen != other.TryOpen(bytes, new byte[bytes.Length - SecureChannel.Overhead], out _)) throw new InvalidOperationException("the two differ");
            return isOpen ? Reading.Taken(() => Sealed(message.Span)) : Reading.Refused(why);
        }) { Pace = 20_000 },
        new("tracker-request", ["TrackerRequest.TryDecode", "TrackerRequestReader.TryRead"], () => Vectors.Texts("raw").Select(Utf8), bytes =>
            TrackerRequest.TryDecode(bytes, out var request, out var why) ? Reading.Taken(() => Bytes(request.Write), request.GetType().Name) : Reading.Refused(why)) { BytesPerByte = 300 },
        new("tracker-response", ["TrackerResponse.TryDecode", "TrackerResponseReader.TryRead"], () => Vectors.Texts("raw").Select(Utf8), bytes =>
            TrackerResponse.TryDecode(bytes, out var response, out var why) ? Reading.Taken(() => Bytes(response.Write), response.GetType().Name) : Reading.Refused(why)) { BytesPerByte = 300 },
        new("door", ["BlindRelayMessage.TryRead"], () => DoorMessages().Select(message => message.Write()), bytes =>
            BlindRelayMessage.TryRead(bytes, out var message, out var why) ? Reading.Taken(message is null ? null : message.Write, message?.GetType().Name ?? "") : Reading.Refused(why)),
        new("login", ["LoginMessage.TryRead", "LoginMessageCodec.TryRead"], () => LoginMessages().Select(message => message.ToBytes()), ReadLogin) { BytesPerByte = 300, Pace = 10_000 },
        new("login-packet", ["LoginPacket.Split"], () => LoginPacket.Write([new LoginMessage.StoreMark("AAAA").ToBytes()], [1, 2]),
            bytes => LoginPacket.Split(bytes) is { Count: > 1 } parts ? Reading.Taken(null, $"{parts.Count}") : Reading.No),
        new("neighbour", ["Announcement.TryRead"], () => [Announcement.Create(Alice.KeyId, "a nonce!"u8, 24843, isQuery: true).Bytes.ToArray()], bytes =>
            Announcement.TryRead(bytes, out var said, out var why) ? Reading.Taken(() => said.Bytes.ToArray(), $"{said.IsQuery}") : Reading.Refused(why)),
        new("introduction", ["Introduction.TryRead"], () => Introductions().Select(said => said.Write()), bytes =>
            Introduction.TryRead(bytes, out var said, out var why) ? Reading.Taken(said.Write, $"{said.Addresses.Count} {said.Objects.Count}") : Reading.Refused(why)),
        new("presence", ["PresenceFrame.TryRead"], () => [Presence([]), Presence("""{"name":"Ann","cursor":[["R"],["L"]]}"""u8.ToArray()), Presence(SealedPresence())], ReadPresence) { BytesPerByte = 400 },
        new("member", ["KnownMember.TryRead"], Members, bytes =>
            KnownMember.TryRead(bytes, out var member, out var why) ? Reading.Taken(member.Write, $"{member.Reports.Count}") : Reading.Refused(why)),
        new("invitation", ["InvitationCodec.TryRead"], () => Invitations().Select(bytes => bytes[..^4]), bytes =>
        {
            // With the right checksum, which no mutation would have.
            byte[] whole = [.. bytes, .. ContentHash.Of([.. "hhs invitation:"u8, .. bytes]).ToBytes()[..4]];
            return InvitationCodec.TryRead(whole, out var invitation, out var why)
                ? Reading.Taken(() => InvitationCodec.TryWrite(invitation, out byte[] written, out _) ? written[..^4] : [], $"{invitation.Peers.Count} {invitation.Trackers.Count}") : Reading.Refused(why);
        }) { BytesPerByte = 400, Pace = 20_000 },
        new("invitation-link", ["InvitationUri.TryRead"], () => Invitations().Select(bytes => Utf8(InvitationUri.Write(bytes))), bytes =>
            InvitationUri.TryRead(Text(bytes), out byte[] read, out var why) ? Reading.Taken(() => Utf8(InvitationUri.Write(read))) : Reading.Refused(why)),
        new("invitation-words", ["InvitationWords.TryRead"], () => Invitations().Select(bytes => Utf8(string.Join(' ', InvitationWords.Write(bytes)))), bytes =>
            InvitationWords.TryRead(Text(bytes), out byte[] read, out var why) ? Reading.Taken(() => Utf8(string.Join('-', InvitationWords.Write(read)))) : Reading.Refused(why)) { BytesPerByte = 200 },
        new("endpoint", ["InvitedEndpoint.TryParse"], () => Texts("ws://127.0.0.1:4000", "wss://node.example/path?x=1", "tcp://[::1]:1"), bytes =>
            InvitedEndpoint.TryParse(Text(bytes), out var endpoint, out string why) ? Reading.Taken(() => Utf8(endpoint.ToString()), endpoint.Scheme) : Reading.Refused(why)) { BytesPerByte = 200 },
    ];

    private static LoginMessage[] LoginMessages() =>
    [
        new LoginMessage.Welcome("user", Alice.KeyId), new LoginMessage.Open("boards/ü"), LoginMessage.Open.By("boards/a", Bob, Alice.KeyId),
        new LoginMessage.Opened("boards/a", Access.None, "", []), new LoginMessage.Opened("boards/a", Access.Write, "map", [Alice.KeyId.Hash, Bob.KeyId.Hash]),
        new LoginMessage.Opened("boards/a", Access.Write, "map", [Alice.KeyId.Hash, Bob.KeyId.Hash])
        {
            Grant = new(Convert.ToBase64String(Alice.Sign([1])), Convert.ToBase64String(Alice.Sign([2])), Convert.ToBase64String(Alice.Sign([3]))),
        },
        new LoginMessage.Retired("boards/a", Bob.KeyId), new LoginMessage.Trouble("", "why"), new LoginMessage.Ended(),
        new LoginMessage.StoreMark("AAAA"),
        new LoginMessage.DecisionDigest(2, "AAAA", IsNew: false), new LoginMessage.DecisionRequest(), new LoginMessage.Decisions(2, ["BBBB"], "AAAA", More: true),
        new LoginMessage.GenerationRecord("a", "AAAA"),
        new LoginMessage.ListWrites("a", 5, Position.Empty),
        new LoginMessage.LostWrites("a", [new(default, "k", "1")], LostWritesKind.More),
        new LoginMessage.Hello(2), new LoginMessage.Open("boards/a") { Copy = new(7, HasGrant: true, [Bob.KeyId]) },
        new LoginMessage.Held("boards/a", Bob.KeyId.Hash), new LoginMessage.Recheck("boards/a", Position.Of([Bob.KeyId.Hash])),
        new LoginMessage.Refused("boards/a", Bob.KeyId.Hash, "key", "why", More: true),
        new LoginMessage.Refused("boards/a", Bob.KeyId.Hash, "Visit:1", "why", More: false) { Detail = "too-long/Visit/notes" },
        new ReceiptIssuer(Alice).Issue("boards/a", Alice.KeyId.Hash, Position.Of([Bob.KeyId.Hash])),
        new LoginMessage.Moved("boards/a", 7, Alice.KeyId.Hash, Position.Of([Bob.KeyId.Hash])), new LoginMessage.Gone("boards/a", "why"),
        new LoginMessage.Saved("boards/a", [Alice.KeyId.Hash], [Bob.KeyId.Hash]), new LoginMessage.Size("boards/a", 900),
        new LoginMessage.Hello(2) { WantsSchemas = true }, new LoginMessage.Schema("boards/", """[{"price":{"kind":"number"}}]"""),
        new LoginMessage.LastWrite("boards/a", 8), new LoginMessage.Close("boards/a"), new LoginMessage.Keep("boards", ["boards/a", "boards/ü"], More: false),
        new LoginMessage.Batch([new LoginMessage.Close("boards/a"), new LoginMessage.Open("boards/b")]),
    ];

    // The server checks the proof of whatever it has read.
    private static Reading ReadLogin(byte[] bytes) => LoginMessage.TryRead(bytes, out var message)
        ? Reading.Taken(message.ToBytes, $"{message.GetType().Name} {(message as LoginMessage.Open)?.IsProvedFor(Alice.KeyId)}") : Reading.No;

    private static PresenceKeys PresenceKeys => new([(ContentHash.Of("epoch"u8), new byte[32])]);

    private static byte[] SealedPresence() => PresenceKeys.Seal(default, PresenceFrame.NameOf(default, 1), "{}"u8, new FixedNonce())!;

    private static byte[] Presence(byte[] value) =>
        new PresenceFrame(default, [new(Session: default, When: 1, Age: 0, value), new(new(1, 2), When: 3, Age: 35, "{}"u8.ToArray())]).Write();

    // As far as a page that watches reads it, in an open object and in a private one.
    private static Reading ReadPresence(byte[] bytes)
    {
        if (!PresenceFrame.TryRead(bytes, out var frame, out var why)) return Reading.Refused(why);
        int shown = 0;
        foreach (var heard in frame.States.Take(4))
        {
            var state = new KnownState(heard.Session);
            state.Set(heard.When, heard.Value.ToArray(), TimeSpan.Zero);
            shown += state.ToPresent(frame.Object, null, TimeSpan.Zero) is null ? 0 : 1;
            state.InvalidateDecoded();
            shown += state.ToPresent(frame.Object, PresenceKeys, TimeSpan.Zero) is null ? 0 : 10;
        }
        return Reading.Taken(frame.Write, $"{frame.States.Count} {shown}");
    }

    private sealed class FixedNonce : IRandomSource
    {
        public void Fill(Span<byte> bytes) => bytes.Fill(7);
    }

    private static BlindRelayMessage[] DoorMessages() =>
        [new BlindRelayMessage.Call("0123456789abcdefghijkl"), new BlindRelayMessage.Refused("no place"), new BlindRelayMessage.Stand(new byte[RelayedAddress.SecretBytes]), new BlindRelayMessage.Standing()];

    private static Introduction[] Introductions() =>
        [new(Alice.KeyId, ["ws://192.0.2.7:4000", "wss://relay.example/to/0123456789abcdefghijkl"], []), new(Alice.KeyId, ["tcp://[2001:db8::7]:1"], [ContentHash.Of("a"u8), ContentHash.Of("b"u8)])];

    private static IEnumerable<byte[]> Members()
    {
        var member = new KnownMember(Alice.KeyId) { LastSeenDay = 20_000 };
        foreach (var said in Introductions()) member.SetReport(new(ContentHash.Of(said.Write())), default, said);
        yield return member.Write();
    }

    private static Reading ReadEntries(byte[] bytes)
    {
        if (!EntriesMessage.TryOpen(bytes, out var message, out var why)) return Reading.Refused(why);
        if (message.Kind == EntriesMessage.Headers)
        {
            return message.TryReadHeaders(out var headers, out why)
                ? Reading.Taken(() => Bytes(to => EntriesWriter.WriteHeaders(message.RequestId!, message.Number, headers, to)), $"headers {headers.Length}") : Reading.Refused(why);
        }
        if (!message.TryRead(out var entries, out var frontier, out why)) return Reading.Refused(why);
        // What is there twice nobody writes.
        bool isWritten = entries.DistinctBy(e => e.Entry.Hash).Count() == entries.Count;
        return Reading.Taken(!isWritten ? null : () => Bytes(to =>
        {
            EntryText[] texts = [.. entries.Select(e => new EntryText(e.Entry.Header, JsonText.Write(e.Entry.Payload)) { IsRespelled = e.Entry.IsRespelled })];
            if (message.Kind == EntriesMessage.Announcement) EntriesWriter.WriteAnnouncement(frontier, texts, to);
            else EntriesWriter.WriteResponse(message.RequestId!, message.Number, texts, to);
        }), $"{message.Kind} {entries.Count} {frontier.Count}");
    }

    private static IEnumerable<byte[]> Entries()
    {
        var replica = History(Hhs.Model.Types.Text.TextType.Id, 8);
        EntryText[] texts = [.. Enumerable.Range(0, replica.Log.Count).Select(i => new EntryText(replica.Log.HeaderOf(i), JsonText.Write(replica.PayloadOf(replica.Log.HashOf(i)))))];
        yield return Bytes(to => EntriesWriter.WriteAnnouncement(replica.Log.Frontier, texts, to));
        yield return Bytes(to => EntriesWriter.WriteAnnouncement(Position.Of(texts[0].Name, texts[1].Name), texts[^1..], to));
        yield return Bytes(to => EntriesWriter.WriteAnnouncement(replica.Log.Frontier, [], to));
        yield return Bytes(to => EntriesWriter.WriteResponse("0123456789abcdef", 3, texts[2..4], to));
        yield return Bytes(to => EntriesWriter.WriteResponse("0123456789abcdef", 0, [], to));
        yield return Bytes(to => EntriesWriter.WriteHeaders("0123456789abcdef", 1, [.. Enumerable.Range(0, replica.Log.Count).Reverse().Select(i => new NamedHeader(replica.Log.HashOf(i), replica.Log.HeaderOf(i)))], to));
    }

    private static IEnumerable<PartMessage> PartMessages()
    {
        var (head, collection, _, proofs) = Answers()[0];
        var (a, b) = (ContentHash.Of("a"u8), ContentHash.Of("b"u8));
        return
        [
            new PartMessage.Answer(1, proofs), .. Ranges.Select(range => new PartMessage.Ask(2, a, collection, range)), new PartMessage.AskChanges(3, a, collection, StateRange.All, Position.Of(a, b)),
            new PartMessage.Claim(SignedSnapshot.Make(head, Alice)), new PartMessage.Covered(4, 5), new PartMessage.Covers(6, a, [a, b]), new PartMessage.Decline(7, DeclineReason.TooLong),
            new PartMessage.Follow(), new PartMessage.Stands(Position.Of(a, b)),
        ];
    }

    private static readonly MuxFrame[] MuxFrames =
    [
        new MuxFrame.Accept("a"), new MuxFrame.Hello(default) { TakesEntries = true }, new MuxFrame.Interest("\u00e9"), new MuxFrame.Introduce("c"u8.ToArray()), new MuxFrame.Ping(1), new MuxFrame.Pong(ulong.MaxValue), new MuxFrame.Reject(""), new MuxFrame.TopicData("b", "c"u8.ToArray()),
        new MuxFrame.NoRoom("d", Hhs.Protocols.Relay.RelayLimit.Bytes), new MuxFrame.Presence("e"u8.ToArray()),
        new MuxFrame.Hello(default) { TakesJoins = true }, new MuxFrame.Join("f", Position.Empty), new MuxFrame.Join("g", Position.Of(ContentHash.Of("a"u8), ContentHash.Of("b"u8))),
        new MuxFrame.Log("h", "i"u8.ToArray()), new MuxFrame.Bundle([MuxCodec.Write(new MuxFrame.Accept("j")), MuxCodec.Write(new MuxFrame.TopicData("k", new byte[200]))]),
    ];

    private static IEnumerable<byte[]> Invitations()
    {
        var (a, b) = (ContentHash.Of("a"u8), ContentHash.Of("b"u8));
        InvitedEndpoint[] endpoints = [.. ((string[])["ws://127.0.0.1:4000", "wss://node.example/path", "tcp://[::1]:7"]).Select(text => InvitedEndpoint.TryParse(text, out var read, out string why) ? read : throw new InvalidOperationException(why))];
        ObjectInvitation[] all = [new(a, "", [], []), new(a, "hhs/text_v1", [new(b, endpoints[..2]), new(a, [])], [new(null, endpoints[2]), new(b, endpoints[0])])];
        return all.Select(one => InvitationCodec.TryWrite(one, out byte[] bytes, out var why) ? bytes : throw new InvalidOperationException(why.Detail));
    }

    private static readonly ChannelKeys Keys = new(new byte[32], new byte[32]);

    private static byte[] Sealed(ReadOnlySpan<byte> message)
    {
        using var channel = new SecureChannel(Keys);
        return channel.Seal(message);
    }

    private static readonly Lazy<byte[][]> Messages = new(() =>
    {
        var (initiator, responder, awaiting2, awaiting3) = Ends();
        byte[] first = Sent(initiator.Start()), second = Sent(responder.Advance(responder.Start().Next, new HandshakeInput.FrameArrived(first)));
        return [first, second, Sent(initiator.Advance(awaiting2, new HandshakeInput.FrameArrived(second)))];
    });

    private static (InitiatorHandshake Initiator, ResponderHandshake Responder, HandshakeState Awaiting2, HandshakeState Awaiting3) Ends()
    {
        var initiator = new InitiatorHandshake(HandshakeSettings.For(Alice), new Same(), null);
        var responder = new ResponderHandshake(HandshakeSettings.For(Bob), new Same());
        var first = initiator.Start();
        return (initiator, responder, first.Next, responder.Advance(responder.Start().Next, new HandshakeInput.FrameArrived(Sent(first))).Next);
    }

    private static byte[] Sent(HandshakeStep step) => step.Effects.OfType<HandshakeEffect.SendFrame>().Single().Bytes.ToArray();

    // In each state that waits for a message: it goes on, or closes with a reason.
    private static Reading ReadHandshake(byte[] bytes)
    {
        var (initiator, responder, awaiting2, awaiting3) = Ends();
        var input = new HandshakeInput.FrameArrived(bytes);
        HandshakeStep[] steps = [initiator.Advance(awaiting2, input), responder.Advance(responder.Start().Next, input), responder.Advance(awaiting3, input)];
        string shape = "";
        Reject why = default;
        foreach (var step in steps)
        {
            if (step.Next is HandshakeState.Closed) why = step.Effects.OfType<HandshakeEffect.CloseTransport>().Single().Why;
            else shape += step.Next.GetType().Name;
            if (why != default && why.Detail.Length == 0) return Reading.Refused("");
        }
        return shape.Length > 0 ? Reading.Taken(null, shape) : Reading.Refused(why);
    }

    // Not random: a handshake has to be the same each time.
    private sealed class Same : IRandomSource
    {
        public void Fill(Span<byte> bytes) => bytes.Fill(7);
    }
}
