using System.Diagnostics;
using System.Globalization;

namespace Hhs.Protocols;

/// <summary>Writer for sync messages. Like the TypeScript version, it writes no white space, and it uses the same field order.</summary>
internal static class SyncMessageWriter
{
    public static void Write(SyncMessage message, JsonBuffer to)
    {
        switch (message)
        {
            case SyncMessage.CancelRequest m:
                WriteStart("cancel-request"u8, to);
                WriteRequestId(m.RequestId, to);
                break;
            case SyncMessage.HeaderBatch m:
                WriteStart("header-batch"u8, to);
                WriteRequestId(m.RequestId, to);
                WriteCount(",\"sequence\":"u8, m.Sequence, to);
                WriteHeaders(m.Headers, to);
                break;
            case SyncMessage.HeaderRequest m:
                WriteStart("header-request"u8, to);
                WriteRequestId(m.RequestId, to);
                WriteHash(",\"dagId\":"u8, m.DagId, to);
                WriteHashes(",\"start\":"u8, m.Start, to);
                WriteHashes(",\"limits\":"u8, m.Limits, to);
                WriteCount(",\"maxHeaders\":"u8, m.MaxHeaders, to);
                WriteFlag(",\"autoPayload\":"u8, m.AutoPayload, to);
                if (m.Packed) WriteFlag(",\"packed\":"u8, true, to);
                break;
            case SyncMessage.HeaderResponseMeta m:
                WriteStart("header-response-meta"u8, to);
                WriteRequestId(m.RequestId, to);
                WriteCount(",\"headerCount\":"u8, m.HeaderCount, to);
                WriteFlag(",\"complete\":"u8, m.Complete, to);
                WriteCount(",\"payloadCount\":"u8, m.PayloadCount, to);
                break;
            case SyncMessage.InitRequest m:
                WriteStart("init-request"u8, to);
                WriteHash(",\"objectId\":"u8, m.ObjectId, to);
                break;
            case SyncMessage.InitResponse m:
                WriteStart("init-response"u8, to);
                WriteHash(",\"objectId\":"u8, m.ObjectId, to);
                to.Add(",\"createPayload\":"u8);
                JsonText.Write(m.CreatePayload, to);
                break;
            case SyncMessage.NewFrontier m:
                WriteStart("new-frontier"u8, to);
                WriteHash(",\"dagId\":"u8, m.DagId, to);
                WriteHashes(",\"frontier\":"u8, m.Frontier, to);
                break;
            case SyncMessage.PayloadMsg m:
                WritePayloadStart(m.RequestId, m.Sequence, m.Hash, to);
                JsonText.Write(m.Payload, to);
                break;
            case SyncMessage.PayloadRequest m:
                WriteStart("payload-request"u8, to);
                WriteRequestId(m.RequestId, to);
                WriteHash(",\"dagId\":"u8, m.DagId, to);
                WriteHashes(",\"hashes\":"u8, m.Hashes, to);
                if (m.Packed) WriteFlag(",\"packed\":"u8, true, to);
                break;
            case SyncMessage.PayloadResponseMeta m:
                WriteStart("payload-response-meta"u8, to);
                WriteRequestId(m.RequestId, to);
                WriteCount(",\"payloadCount\":"u8, m.PayloadCount, to);
                break;
            case SyncMessage.Prune: WriteStart("prune"u8, to); break;
            case SyncMessage.SameFrontier m:
                WriteStart("same-frontier"u8, to);
                WriteHash(",\"hash\":"u8, m.Hash, to);
                break;
            case SyncMessage.Unknown m:
                to.Add("{\"type\":"u8);
                JsonText.WriteString(m.Type, to);
                break;
            default: throw new UnreachableException(message.GetType().Name);
        }
        to.Add((byte)'}');
    }

    public static void WritePayloadMsg(string requestId, int sequence, ContentHash hash, ReadOnlySpan<byte> payloadJson, JsonBuffer to)
    {
        WritePayloadStart(requestId, sequence, hash, to);
        to.Add(payloadJson);
        to.Add((byte)'}');
    }

    private static void WritePayloadStart(string requestId, int sequence, ContentHash hash, JsonBuffer to)
    {
        WriteStart("payload-msg"u8, to);
        WriteRequestId(requestId, to);
        WriteCount(",\"sequence\":"u8, sequence, to);
        WriteHash(",\"hash\":"u8, hash, to);
        to.Add(",\"payload\":"u8);
    }

    private static void WriteStart(ReadOnlySpan<byte> type, JsonBuffer to)
    {
        to.Add("{\"type\":\""u8);
        to.Add(type);
        to.Add((byte)'"');
    }

    private static void WriteRequestId(string id, JsonBuffer to)
    {
        to.Add(",\"requestId\":"u8);
        JsonText.WriteString(id, to);
    }

    private static void WriteHeaders(IReadOnlyList<NamedHeader> headers, JsonBuffer to)
    {
        to.Add(",\"headers\":["u8);
        for (int i = 0; i < headers.Count; i++)
        {
            to.Add(i == 0 ? "{\"hash\":"u8 : ",{\"hash\":"u8);
            WriteQuoted(headers[i].Hash, to);
            to.Add(",\"header\":"u8);
            headers[i].Header.Write(to);
            to.Add((byte)'}');
        }
        to.Add((byte)']');
    }

    private static void WriteHashes(ReadOnlySpan<byte> name, IReadOnlyList<ContentHash> hashes, JsonBuffer to)
    {
        to.Add(name);
        to.Add((byte)'[');
        for (int i = 0; i < hashes.Count; i++)
        {
            if (i > 0) to.Add((byte)',');
            WriteQuoted(hashes[i], to);
        }
        to.Add((byte)']');
    }

    private static void WriteHash(ReadOnlySpan<byte> name, ContentHash hash, JsonBuffer to)
    {
        to.Add(name);
        WriteQuoted(hash, to);
    }

    private static void WriteQuoted(ContentHash hash, JsonBuffer to)
    {
        var destination = to.Room(ContentHash.TextLength + 2);
        destination[0] = (byte)'"';
        hash.FormatTo(destination[1..]);
        destination[ContentHash.TextLength + 1] = (byte)'"';
        to.Advance(ContentHash.TextLength + 2);
    }

    private static void WriteCount(ReadOnlySpan<byte> name, int count, JsonBuffer to)
    {
        to.Add(name);
        count.TryFormat(to.Room(11), out int written, default, CultureInfo.InvariantCulture);
        to.Advance(written);
    }

    private static void WriteFlag(ReadOnlySpan<byte> name, bool value, JsonBuffer to)
    {
        to.Add(name);
        to.Add(value ? "true"u8 : "false"u8);
    }
}
