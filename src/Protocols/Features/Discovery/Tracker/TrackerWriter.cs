using System.Diagnostics;

namespace Hhs.Protocols;

/// <summary>JSON writer for tracker requests and responses. It matches the TypeScript version's output: no white space, and the same field order.</summary>
internal static class TrackerWriter
{
    public static void Write(TrackerRequest request, JsonBuffer to)
    {
        switch (request)
        {
            case TrackerRequest.Announce announce:
                to.Add("{\"type\":\"announce\",\"entries\":"u8);
                WriteArray(announce.Entries, WriteEntry, to);
                to.Add(",\"peer\":"u8);
                WritePeer(announce.Peer, to);
                WriteInstance(announce.Instance, to);
                break;
            case TrackerRequest.Leave leave:
                to.Add("{\"type\":\"leave\",\"topics\":"u8);
                WriteArray(leave.Topics, WriteText, to);
                WriteInstance(leave.Instance, to);
                break;
            case TrackerRequest.Query query:
                to.Add("{\"type\":\"query\",\"topics\":"u8);
                WriteArray(query.Topics, WriteText, to);
                if (query.Schemes.Count == 0) break;
                to.Add(",\"schemes\":"u8);
                WriteArray(query.Schemes, WriteText, to);
                break;
            default: throw new UnreachableException(request.GetType().Name);
        }
        to.Add((byte)'}');
    }

    public static void Write(TrackerResponse response, JsonBuffer to)
    {
        switch (response)
        {
            case TrackerResponse.AnnounceAck ack:
                to.Add("{\"type\":\"announce_ack\",\"ttls\":"u8);
                WriteArray(ack.Ttls, WriteNumber, to);
                break;
            case TrackerResponse.Error error:
                to.Add("{\"type\":\"error\",\"message\":"u8);
                WriteText(error.Message, to);
                break;
            case TrackerResponse.LeaveAck: to.Add("{\"type\":\"leave_ack\""u8); break;
            case TrackerResponse.QueryResponse answer:
                to.Add("{\"type\":\"query_response\",\"results\":{"u8);
                WriteItems(answer.Results, WriteResult, to);
                to.Add((byte)'}');
                break;
            default: throw new UnreachableException(response.GetType().Name);
        }
        to.Add((byte)'}');
    }

    public static void WritePeer(TrackerPeer peer, JsonBuffer to)
    {
        to.Add("{\"keyId\":"u8);
        WriteText(peer.KeyId.ToString(), to);
        to.Add(",\"addresses\":"u8);
        WriteArray(peer.Addresses, WriteText, to);
        to.Add((byte)'}');
    }

    private static void WriteInstance(string? instance, JsonBuffer to)
    {
        if (instance is null) return;
        to.Add(",\"instance\":"u8);
        WriteText(instance, to);
    }

    private static void WriteEntry(AnnouncedTopic entry, JsonBuffer to)
    {
        to.Add("{\"topic\":"u8);
        WriteText(entry.Topic, to);
        to.Add(",\"ttl\":"u8);
        WriteNumber(entry.Ttl, to);
        to.Add((byte)'}');
    }

    private static void WriteResult(TopicPeers result, JsonBuffer to)
    {
        WriteText(result.Topic, to);
        to.Add((byte)':');
        WriteArray(result.Peers, WritePeer, to);
    }

    private static void WriteText(string text, JsonBuffer to) => JsonText.WriteString(text, to);

    private static void WriteNumber(double number, JsonBuffer to) => JsonText.Write(new Literal.Number(number), to);

    private static void WriteArray<T>(IReadOnlyList<T> items, Action<T, JsonBuffer> write, JsonBuffer to)
    {
        to.Add((byte)'[');
        WriteItems(items, write, to);
        to.Add((byte)']');
    }

    private static void WriteItems<T>(IReadOnlyList<T> items, Action<T, JsonBuffer> write, JsonBuffer to)
    {
        for (int i = 0; i < items.Count; i++)
        {
            if (i > 0) to.Add((byte)',');
            write(items[i], to);
        }
    }
}
