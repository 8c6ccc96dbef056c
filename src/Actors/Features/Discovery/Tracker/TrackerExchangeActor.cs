using Akka.Actor;
using Hhs.Protocols;

namespace Hhs.Actors;

/// <summary>Sends one request to a tracker over a new connection: dials, performs the handshake, sends the request, reads the response, and closes.</summary>
internal sealed class TrackerExchangeActor : SecureLinkActor
{
    private readonly TrackerClientSetup _setup;
    private readonly KeyId? _expected;
    private readonly TrackerRequest _request;
    private readonly Action<object> _report;
    private readonly CancellationTokenSource _dialling = new();
    private KeyId _remote;
    private bool _reported;

    /// <summary>
    /// Returns the props of an actor that sends one request to a tracker.
    /// <paramref name="report"/> is called once, on the actor's thread, with <see cref="Answered"/> or <see cref="Failed"/>.
    /// </summary>
    public static Props Props(TrackerClientSetup setup, KeyId? expected, TrackerRequest request, Action<object> report) =>
        Akka.Actor.Props.Create(() => new TrackerExchangeActor(setup, expected, request, report));

    public TrackerExchangeActor(TrackerClientSetup setup, KeyId? expected, TrackerRequest request, Action<object> report) : base("asks a tracker once")
    {
        (_setup, _expected, _request, _report) = (setup, expected, request, report);
        Receive<Dialled>(dialled =>
            Begin(dialled.Connection.Take(), new InitiatorHandshake(_setup.Handshake, _setup.Random, _expected), _setup.Settings.ExchangeTimeout));
        RegisterOpenHandlers();
    }

    /// <summary>The tracker has proved its key and sent a response.</summary>
    public sealed record Answered(KeyId KeyId, TrackerResponse Response);

    /// <summary>The request to the tracker ended without a valid response.</summary>
    public sealed record Failed(Reject? Why, string Detail);

    private sealed record Dialled(DialledConnection Connection);

    private sealed record DialFailed(string Why);

    private sealed record ExchangeTimedOut
    {
        public static readonly ExchangeTimedOut Instance = new();
    }

    protected override void PreStart()
    {
        var endpoint = _setup.Tracker.Endpoint;
        if (!_setup.Transports.TryGetValue(endpoint.Scheme, out var transport))
        {
            string schemes = string.Join(", ", _setup.Transports.Keys.Order(StringComparer.Ordinal).Select(s => s + "://"));
            Self.Tell(new DialFailed($"no transport for '{endpoint.Scheme}://', use one of {schemes}"));
            return;
        }
        // This timeout covers the whole exchange, regardless of the timeouts of the transport and the handshake.
        Timers.StartSingleTimer(nameof(ExchangeTimedOut), ExchangeTimedOut.Instance, _setup.Settings.ExchangeTimeout);
        DialledConnection.DialAsync(transport, endpoint, _dialling.Token)
            .PipeTo(Self, success: c => new Dialled(c), failure: why => new DialFailed(why.GetBaseException().Message));
    }

    protected override void PostStop()
    {
        _dialling.Cancel();
        if (!_reported) Report(new Failed(CloseReason, CloseReason?.Detail ?? RemoteCloseMessage));
        base.PostStop();
    }

    protected override void OnSecured(VerifiedPeer remote)
    {
        _remote = remote.KeyId;
        var text = new JsonBuffer();
        _request.Write(text);
        Send(text.Written);
    }

    protected override void OnMessage(ReadOnlySpan<byte> message)
    {
        if (TrackerResponse.TryDecode(message, out var response, out var why)) Report(new Answered(_remote, response));
        else Report(new Failed(why, why.Detail));
        Close();
    }

    protected override void RegisterOpenHandlers()
    {
        Receive<DialFailed>(failed =>
        {
            Report(new Failed(null, failed.Why));
            Close();
        });
        Receive<ExchangeTimedOut>(_ => End(new(RejectCode.TimedOut, $"no answer in {_setup.Settings.ExchangeTimeout.TotalSeconds} s")));
    }

    private void Report(object outcome)
    {
        if (_reported) return;
        _reported = true;
        _report(outcome);
    }
}
