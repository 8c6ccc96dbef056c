using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Hhs.Actors.Collections;
using Hhs.Protocols;
using static Hhs.Login.LoginMessage;

namespace Hhs.Login;

/// <summary>Writes and parses a <see cref="LoginMessage"/>. Source: docs/protocol/login.md.</summary>
internal static class LoginMessageCodec
{
    public static byte[] Write(LoginMessage message) =>
        message is Batch batch ? Join(BatchMark, batch.Messages.Select(ToJson)) : [Mark, .. ToJson(message)];

    /// <summary>Writes messages as batches that are no larger than the largest single message, so that every server's frame limit admits them.</summary>
    public static IEnumerable<byte[]> WriteBatches(IEnumerable<LoginMessage> messages)
    {
        var (lines, size) = (new List<byte[]>(), 0);
        foreach (byte[] line in messages.Select(ToJson))
        {
            if (lines.Count == Batch.CountMax || (lines.Count > 0 && size + line.Length > ListBytesMax))
            {
                yield return Join(BatchMark, lines);
                (lines, size) = ([], 0);
            }
            lines.Add(line);
            size += line.Length + 1;
        }
        if (lines.Count > 0) yield return Join(lines.Count == 1 ? Mark : BatchMark, lines);
    }

    public static bool TryRead(ReadOnlySpan<byte> bytes, [NotNullWhen(true)] out LoginMessage? message)
    {
        message = bytes switch
        {
            [Mark, .. var json] => ReadOne(json),
            [BatchMark, .. var lines] => ReadBatch(lines),
            _ => null,
        };
        return message is not null;
    }

    private static byte[] ToJson(LoginMessage message) => message is Receipt receipt ? ToJson(receipt) : ToJson(PartsOf(message));

    private static byte[] ToJson(string[] parts) => JsonText.Write(new Literal.Array([.. parts.Select(part => (Literal)part)]));

    // Each pushed change has a receipt, with a head for each concurrent writer. Hashes need no escaping, so they are appended directly.
    private static byte[] ToJson(Receipt receipt)
    {
        var json = new JsonBuffer();
        json.Add(ToJson(["receipt", receipt.Name, receipt.Mac]).AsSpan(..^1));
        foreach (var head in receipt.Heads.Hashes)
        {
            json.Add(",\""u8);
            head.FormatTo(json.Room(ContentHash.TextLength));
            json.Advance(ContentHash.TextLength);
            json.Add((byte)'"');
        }
        json.Add((byte)']');
        return json.Written.ToArray();
    }

    private static byte[] Join(byte mark, IEnumerable<byte[]> lines)
    {
        List<byte> bytes = [mark];
        foreach (byte[] line in lines)
        {
            if (bytes.Count > 1) bytes.Add(Separator);
            bytes.AddRange(line);
        }
        return [.. bytes];
    }

    private static Batch? ReadBatch(ReadOnlySpan<byte> lines)
    {
        int count = lines.Count(Separator) + 1;
        if (count > Batch.CountMax) return null;
        var messages = new List<LoginMessage>();
        foreach (var line in lines.Split(Separator))
        {
            if (ReadOne(lines[line]) is { } message) messages.Add(message);
        }
        return messages.Count == 0 ? null : new(messages) { HasUnknown = messages.Count < count };
    }

    private static LoginMessage? ReadOne(ReadOnlySpan<byte> json)
    {
        if (json.Length > ListBytesMax || !LiteralReader.TryRead(json, out var read, out _)) return null;
        if (read is not Literal.Array list || !Array.TrueForAll(list.Items.ToArray(), part => part is Literal.String)) return null;
        LoginMessage? message = Array.ConvertAll(list.Items.ToArray(), part => ((Literal.String)part).Value) switch
        {
            ["welcome", var user, var key, .. var rest] when KeyId.TryParse(key, out var server) =>
                new Welcome(user, server) { Version = ReadVersion(rest) ?? FirstVersion, KeptFamilies = [.. rest.Skip(1)] },
            ["hello", .. var rest] when ReadVersion(rest) is { } version =>
                new Hello(version) { WantsSchemas = rest is [_, "schemas", ..], Address = rest.ElementAtOrDefault(2) ?? "" },
            ["mark", var text, .. var rest] => new StoreMark(text) { HasNewAddress = rest is ["new-address", ..] },
            ["schema", var name, var schema, .. var rest] => new Schema(name, schema) { AllowsSharedEntries = rest is ["shared", ..] },
            ["open", var name] => new Open(name),
            ["open", var name, "", "", .. var rest] when ReadCopy(rest) is { } copy => new Open(name) { Copy = copy },
            ["open", var name, var key, { Length: ProofUnits } proof, .. var rest]
                when proof.All(char.IsAsciiHexDigit) && PublicKey.TryDecodeBase64(key, out var writer, out _) =>
                new Open(name, writer, proof) { Copy = ReadCopy(rest) },
            ["opened", var name, "0", .. var rest] => new Opened(name, Access.None, "", []) { IsGrantUnknown = rest is ["", "1", ..] },
            ["opened", var name, ("1" or "2") and var access, var kind, .. { Length: > 0 } ids] when ReadHashes(ids) is { } objects =>
                new Opened(name, access == "1" ? Access.Read : Access.Write, kind, objects),
            ["granted", var name, var kind, var id, var permissions, var identity, var grant, var advance, ..]
                when ReadHashes([id, permissions]) is { } objects && AreSignatures(identity, grant, advance) =>
                new Opened(name, Access.Write, kind, objects) { Grant = new(identity, grant, advance) },
            ["size", var name, var text, ..] when ReadNumber(text) is { } entryCount => new Size(name, entryCount),
            ["retired", var name, var key, .. var rest] when KeyId.TryParse(key, out var writer) =>
                new Retired(name, writer) { MayReplay = rest is ["1", ..] },
            ["held", var name, var hash, ..] when ContentHash.TryParse(hash, out var entry) => new Held(name, entry),
            ["recheck", var name, .. var entries, "", var inOrder, var undo, var last] when ReadHashes([inOrder, undo, last]) is { } bounds =>
                ReadRecheck(name, entries, new(bounds[0], bounds[1], bounds[2])),
            ["recheck", var name, .. var entries] => ReadRecheck(name, entries, null),
            ["refused", var name, var hash, var key, var reason, ("0" or "1") and var more, .. var rest] when ContentHash.TryParse(hash, out var entry) =>
                new Refused(name, entry, key, reason, more == "1") { Detail = rest.FirstOrDefault("") },
            ["receipt", var name, { Length: MacUnits } mac, .. { Length: > 0 and <= Receipt.HeadsMax } heads] when ReadHashes(heads) is { } hashes =>
                new Receipt(name, mac, Position.Of(hashes)),
            ["moved", var name, var number, var origin, .. var ids]
                when ReadNumber(number) is { } generation && ReadHashes(ids) is [var id, .. var heads] =>
                new Moved(name, generation, id, Position.Of(heads)) { From = ReadNumber(origin) },
            ["last-write", var name, var text, .. var entries] when ReadNumber(text) is { } time =>
                new LastWrite(name, time) { OtherBranch = Position.Of(ReadHashes(entries) ?? []) },
            ["generation", var name, var record, ..] => new GenerationRecord(name, record),
            ["show-generation", var name, ..] => new ShowGeneration(name),
            ["restored", ..] => new Restored(),
            ["list-writes", var name, var number, [>= '0' and <= '2' and var authors], var needsAll, var time, .. var heads]
                when ReadNumber(number) is { } generation && ReadNumber(time) is { } since && ReadHashes(heads) is { } hashes =>
                new ListWrites(name, generation, Position.Of(hashes))
                {
                    Authors = (ListedAuthors)(authors - '0'),
                    NeedsAllHeads = needsAll == "1",
                    Since = since,
                },
            ["lost-writes", var name, [>= '0' and <= '3' and var kind], .. var writes] => ReadLostWrites(name, (LostWritesKind)(kind - '0'), writes),
            ["saved", var name, .. var lists] => ReadSaved(name, lists),
            ["gone", var name, var why, ..] => new Gone(name, why),
            ["close", var name, ..] => new Close(name),
            ["keep", var family, ("0" or "1") and var more, .. var names] => new Keep(family, names, more == "1"),
            ["decision-digest", var text, var digest, var isNew, ..] when ReadCount(text) is { } count => new DecisionDigest(count, digest, isNew == "1"),
            ["decision-request", ..] => new DecisionRequest(),
            ["decisions", var text, ("0" or "1") and var more, var digest, .. var records]
                when ReadCount(text) is { } start && records.Append(digest).All(IsShortBase64) => new Decisions(start, records, digest, more == "1"),
            ["trouble", var name, var why, .. var rest] => new Trouble(name, why) { IsOtherServer = rest is ["other-server", ..] },
            ["ended", ..] => new Ended(),
            _ => null,
        };
        bool mayBeLong = message is Decisions or GenerationRecord or Keep or ListWrites or LostWrites or Moved or Receipt or Recheck or Saved or Schema;
        if (json.Length > BytesMax && !mayBeLong) message = null;
        return message;
    }

    private static int? ReadVersion(string[] parts) =>
        parts is [var text, ..] && int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int version) ? version : null;

    private static long? ReadNumber(string text) => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long number) ? number : null;

    private static int? ReadCount(string text) => ReadNumber(text) is long count and <= Decisions.CountMax ? (int)count : null;

    private static bool IsShortBase64(string text) =>
        text.Length is > 0 and <= Decisions.UnitsMax && text.All(unit => char.IsAsciiLetterOrDigit(unit) || unit is '+' or '/' or '=');

    private static HeldCopy? ReadCopy(string[] parts)
    {
        if (parts is not [var number, ("0" or "1") and var hasGrant, var replaced, .. { Length: <= HeldCopy.FormerWritersMax } keys]) return null;
        if (ReadNumber(number) is not { } generation || ReadHashes(keys) is not { } hashes) return null;
        if (!int.TryParse(replaced, NumberStyles.None, CultureInfo.InvariantCulture, out int replacedCount)) return null;
        return new(generation, hasGrant == "1", Array.ConvertAll(hashes, hash => new KeyId(hash))) { ReplacedCount = replacedCount };
    }

    private static string[] PartsOf(HeldCopy copy) =>
    [
        $"{copy.Generation}", copy.HasGrant ? "1" : "0", $"{copy.ReplacedCount}",
        .. copy.FormerWriters.TakeLast(HeldCopy.FormerWritersMax).Select(key => $"{key}"),
    ];

    private static Recheck? ReadRecheck(string name, string[] entries, BacklogBounds? bounds) =>
        ReadHashes(entries) is { Length: <= Recheck.EntriesMax } hashes ? new(name, Position.Of(hashes)) { Bounds = bounds } : null;

    // An empty text separates the heads from the files.
    private static Saved? ReadSaved(string name, string[] lists)
    {
        int separator = Array.IndexOf(lists, "");
        if (separator < 0 || ReadHashes(lists[..separator]) is not { Length: <= Saved.HeadsMax } heads) return null;
        return ReadHashes(lists[(separator + 1)..]) is { Length: <= Saved.FilesMax } files ? new(name, heads, files) : null;
    }

    private static LostWrites? ReadLostWrites(string name, LostWritesKind kind, string[] parts)
    {
        var writes = new List<ListedWrite>();
        foreach (string[] write in parts.Chunk(3))
        {
            if (write is not [var hash, var key, var json] || !ContentHash.TryParse(hash, out var entry)) return null;
            writes.Add(new(entry, key, json));
        }
        return new(name, writes, kind);
    }

    private static ContentHash[]? ReadHashes(string[] texts)
    {
        var hashes = new ContentHash[texts.Length];
        for (int i = 0; i < hashes.Length; i++)
        {
            if (!ContentHash.TryParse(texts[i], out hashes[i])) return null;
        }
        return hashes;
    }

    private static bool AreSignatures(params string[] texts) =>
        Array.TrueForAll(texts, text => BoundSignature.IsCanonicalBase64(text, new byte[BoundSignature.SignatureBytes]));

    private static string Shorten(string reason)
    {
        if (reason.Length <= ReasonUnitsMax) return reason;
        int end = ReasonUnitsMax - "...".Length;
        if (char.IsHighSurrogate(reason[end - 1])) end--;
        return reason[..end] + "...";
    }

    private static string[] PartsOf(LoginMessage message) => message switch
    {
        Welcome(var user, var server) { Version: FirstVersion } => ["welcome", user, $"{server}"],
        Welcome(var user, var server) welcome => ["welcome", user, $"{server}", $"{welcome.Version}", .. welcome.KeptFamilies],
        Hello hello => ["hello", $"{hello.Version}", hello.WantsSchemas ? "schemas" : "", string.Concat(hello.Address.Take(Hello.AddressUnitsMax))],
        StoreMark(var text) { HasNewAddress: true } => ["mark", text, "new-address"],
        StoreMark(var text) => ["mark", text],
        Schema(var name, var schema) { AllowsSharedEntries: true } => ["schema", name, schema, "shared"],
        Schema(var name, var schema) => ["schema", name, schema],
        Open(var name, var writer, var proof) { Copy: { } copy } => ["open", name, writer?.ToBase64() ?? "", proof, .. PartsOf(copy)],
        Open(var name, var writer, var proof) => writer is null ? ["open", name] : ["open", name, writer.ToBase64(), proof],
        Opened { IsGrantUnknown: true } opened => ["opened", opened.Name, "0", "", "1"],
        Opened(var name, _, var kind, [var id, var permissions]) { Grant: var (identity, grant, advance) } =>
            ["granted", name, kind, $"{id}", $"{permissions}", identity, grant, advance],
        Opened(var name, var access, var kind, var ids) => ["opened", name, $"{(int)access}", kind, .. ids.Select(id => $"{id}")],
        Size(var name, var entryCount) => ["size", name, $"{entryCount}"],
        Retired(var name, var writer) { MayReplay: true } => ["retired", name, $"{writer}", "1"],
        Retired(var name, var writer) => ["retired", name, $"{writer}"],
        Held(var name, var entry) => ["held", name, $"{entry}"],
        Recheck(var name, var entries) { Bounds: { } bounds } =>
            ["recheck", name, .. entries.Select(entry => $"{entry}"), "", $"{bounds.LastInOrder}", $"{bounds.FirstUndo}", $"{bounds.Last}"],
        Recheck(var name, var entries) => ["recheck", name, .. entries.Select(entry => $"{entry}")],
        Refused { Detail.Length: > 0 } refused => [.. PartsOf(refused with { Detail = "" }), refused.Detail],
        Refused(var name, var entry, var key, var reason, var more) =>
            ["refused", name, $"{entry}", key.Length <= KeyUnitsMax ? key : "", Shorten(reason), more ? "1" : "0"],
        Moved(var name, var generation, var id, var heads) moved =>
            ["moved", name, $"{generation}", $"{moved.From}", $"{id}", .. heads.Select(head => $"{head}")],
        LastWrite(var name, var time) last => ["last-write", name, $"{time}", .. last.OtherBranch.Select(entry => $"{entry}")],
        GenerationRecord(var name, var record) => ["generation", name, record],
        ShowGeneration(var name) => ["show-generation", name],
        Restored => ["restored"],
        ListWrites(var name, var generation, var heads) list =>
            ["list-writes", name, $"{generation}", $"{(int)list.Authors}", list.NeedsAllHeads ? "1" : "0", $"{list.Since}", .. heads.Select(head => $"{head}")],
        LostWrites(var name, var writes, var kind) =>
            ["lost-writes", name, $"{(int)kind}", .. writes.SelectMany(write => (string[])[$"{write.Entry}", write.Key, write.Json])],
        Saved(var name, var heads, var files) =>
            ["saved", name, .. heads.Take(Saved.HeadsMax).Select(head => $"{head}"), "", .. files.Take(Saved.FilesMax).Select(file => $"{file}")],
        Gone(var name, var why) => ["gone", name, Shorten(why)],
        Close(var name) => ["close", name],
        Keep(var family, var names, var more) => ["keep", family, more ? "1" : "0", .. names],
        DecisionDigest(var count, var digest, var isNew) => ["decision-digest", $"{count}", digest, isNew ? "1" : "0"],
        DecisionRequest => ["decision-request"],
        Decisions(var start, var records, var digest, var more) => ["decisions", $"{start}", more ? "1" : "0", digest, .. records],
        Trouble(var name, var why) { IsOtherServer: true } => ["trouble", name, Shorten(why), "other-server"],
        Trouble(var name, var why) => ["trouble", name, Shorten(why)],
        _ => ["ended"],
    };

    private const byte Separator = (byte)'\n';
    private const int BytesMax = 4096, ListBytesMax = 52 << 10;
    private const int ProofUnits = 128, MacUnits = 44, KeyUnitsMax = Model.Types.Record.RecordPayloads.NameUnitsMax;
}
