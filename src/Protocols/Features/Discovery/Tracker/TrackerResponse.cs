using System.Diagnostics.CodeAnalysis;

namespace Hhs.Protocols;

/// <summary>A tracker's response to a request. It is the last message that the tracker sends on a connection.</summary>
/// <remarks>The encoding is the same as for <see cref="TrackerRequest"/>. Source: docs/protocol/trackers.md.</remarks>
internal closed record TrackerResponse
{
    /// <summary>Acknowledges an announcement.</summary>
    /// <param name="Ttls">The granted time to live of each entry, in seconds and in the order of the request.</param>
    public sealed record AnnounceAck(IReadOnlyList<double> Ttls) : TrackerResponse;

    /// <summary>The tracker has rejected the request.</summary>
    /// <param name="Message">The reason, intended for a log.</param>
    public sealed record Error(string Message) : TrackerResponse;

    /// <summary>Acknowledges that the client's announcements of the topics are withdrawn.</summary>
    public sealed record LeaveAck : TrackerResponse;

    /// <summary>The peers that have announced the queried topics.</summary>
    /// <param name="Results">One item for each queried topic.</param>
    public sealed record QueryResponse(IReadOnlyList<TopicPeers> Results) : TrackerResponse;

    /// <summary>Parses a tracker's response. Returns false and the reason if the response is invalid. Never throws.</summary>
    /// <remarks>
    /// Invalid peers are skipped, as are addresses and peers beyond the limits. The rest of the response is still used.
    /// The errors are <see cref="RejectCode.Malformed"/>, <see cref="RejectCode.OverLimit"/> and <see cref="RejectCode.Unsupported"/>.
    /// </remarks>
    public static bool TryDecode(ReadOnlySpan<byte> utf8, [NotNullWhen(true)] out TrackerResponse? response, out Reject why) =>
        TrackerResponseReader.TryRead(utf8, out response, out why);

    /// <summary>Returns the error response for a request that <see cref="TrackerRequest.TryDecode"/> rejected, worded as in the TypeScript version.</summary>
    internal static Error ForInvalidRequest(Reject why) => new(why == BadInstance ? why.Detail : "invalid request");

    internal static readonly Reject BadInstance = new(RejectCode.Malformed, $"instance must be a string of 1 to {TrackerLimits.InstanceCharsMax} characters");

    /// <summary>Appends the response as JSON, formatted as in the TypeScript version.</summary>
    public void Write(JsonBuffer to) => TrackerWriter.Write(this, to);
}

/// <summary>A topic and the peers that have announced it.</summary>
internal sealed record TopicPeers(string Topic, IReadOnlyList<TrackerPeer> Peers);
