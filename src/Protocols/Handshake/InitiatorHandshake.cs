namespace Hhs.Protocols;

/// <summary>The handshake of the side that dialled. It reveals its own identity only after it has authenticated the responder.</summary>
/// <param name="settings">The identity and key agreements of this node.</param>
/// <param name="random">The random source for the nonce and the ephemeral key.</param>
/// <param name="expectedRemote">The key id that the responder must have, or null to accept any responder.</param>
internal sealed class InitiatorHandshake(HandshakeSettings settings, IRandomSource random, KeyId? expectedRemote) : IHandshake
{
    /// <summary>Returns the first step, which sends message 1 with a nonce and the names of the supported key agreements.</summary>
    public HandshakeStep Start()
    {
        var nonce = new byte[HandshakeLimits.NonceBytes];
        random.Fill(nonce);
        var names = settings.Agreements.Select(a => (Literal)a.Name).ToArray();
        byte[] msg1 = FieldArray.Write(nonce, JsonText.Write(new Literal.Array(names)));
        return new(
            new HandshakeState.AwaitingMsg2(Transcript.Open(msg1)),
            new HandshakeEffect.ArmDeadline(HandshakeLimits.Deadline), new HandshakeEffect.SendFrame(msg1));
    }

    /// <inheritdoc/>
    public HandshakeStep Advance(HandshakeState state, HandshakeInput input) => (state, input) switch
    {
        (HandshakeState.AwaitingMsg2 s, HandshakeInput.FrameArrived f) => OnMsg2(s, f.Bytes),
        (HandshakeState.AwaitingMsg2, HandshakeInput.DeadlinePassed) => HandshakeStep.Close(RejectCode.TimedOut, "no message 2"),
        (HandshakeState.Closed or HandshakeState.Established, HandshakeInput.DeadlinePassed) => new(state),   // Ignore a late timer.
        (HandshakeState.Closed, _) => new(state),
        _ => HandshakeStep.Close(RejectCode.UnexpectedMessage, $"in {state.GetType().Name}"),
    };

    // The checks run in the same order as in the TypeScript version: key, expected peer, suite, signature, key agreement.
    private HandshakeStep OnMsg2(HandshakeState.AwaitingMsg2 state, ReadOnlyMemory<byte> frame)
    {
        if (!FieldArray.TryRead(frame, 4, out var fields, out bool isCanonical, out var why)) return HandshakeStep.Close(why);
        if (!PublicKey.TryDecode(fields[0].Span, out var key, out why)) return HandshakeStep.Close(why);

        // Message 3 reveals this node's identity, so check the expected key before building that message.
        if (expectedRemote is { } pinned && key.KeyId != pinned)
            return HandshakeStep.Close(RejectCode.UnexpectedRemote, $"{key.KeyId.Short} answers for {pinned.Short}");

        var agreement = settings.Find(BrowserUtf8.Decode(fields[1].Span));
        var t2 = Transcript.Extend(state.T1, FieldArray.Write(fields.AsSpan(0, 3)));
        if (!ProvenKey.Verify(key, fields[0].Span, fields[3].Span, t2, agreement is { Strict: true }, isCanonical, out why))
            return HandshakeStep.Close(why);
        if (agreement is null) return HandshakeStep.Close(RejectCode.Unsupported, "message 2 chose a key agreement that was not offered");
        return SendMsg3(agreement, fields[2].Span, t2, key);
    }

    private HandshakeStep SendMsg3(KeyAgreement agreement, ReadOnlySpan<byte> kemKey, byte[] t2, PublicKey responder)
    {
        if (!agreement.Kem.TryEncapsulate(random, kemKey, out var ciphertext, out var secret))
            return HandshakeStep.Close(RejectCode.Malformed, "unusable KEM key in message 2");
        var t3 = Transcript.Extend(t2, ciphertext);
        var keys = agreement.Derive(secret, t3);
        byte[] msg3 = FieldArray.Write(ciphertext, IdentityBox.Seal(keys.Identity, settings.Own, t3));
        return new(
            new HandshakeState.Established(), new HandshakeEffect.SendFrame(msg3),
            new HandshakeEffect.Establish(new(responder, agreement.Kind), keys.ForInitiator));
    }
}
