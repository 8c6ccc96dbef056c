using Akka.Actor;
using Hhs.Model;

namespace Hhs.Actors.Objects;

/// <summary>Choice of the version of the TypeScript original that an object is shared with, where its log does not tell.</summary>
/// <remarks>The object is read again by the other rules, and its gossip channel forgets what was refused before.</remarks>
public sealed partial class ObjectActor
{
    private bool _isToReadAgain;

    /// <summary>All that was admitted is stored, and the successor reads it.</summary>
    internal sealed class ReadAgainException : Exception;

    private sealed record ReadAgain
    {
        public static readonly ReadAgain Instance = new();
    }

    private void ReceiveOriginal()
    {
        Receive<ObjectProtocol.ShareWith>(share =>
        {
            if (_machine.Local.WhyNotShared(share.Original) is { } why)
            {
                Sender.Tell(new ObjectProtocol.Refused(why));
                return;
            }
            StoredReplica.KeepOriginal(_services.Journal, _id, share.Original);
            Self.Tell(ReadAgain.Instance);   // before the answer: who has that sees the object as it is then
            Sender.Tell(new ObjectProtocol.Applied(_id));
        });
        Receive<ReadAgain>(_ =>
        {
            (_isToReadAgain, _stopped) = (true, new(RejectCode.Declined, "the object is shared with another TypeScript version from now on"));
            _machine.Close();
            ReadAgainIfStored();
        });
    }

    private void ReadAgainIfStored()
    {
        if (_isToReadAgain && IsAllStored) throw new ReadAgainException();
    }
}
