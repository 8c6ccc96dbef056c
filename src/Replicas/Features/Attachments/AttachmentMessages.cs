using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>Queries to the object that stores an attachment's pieces.</summary>
internal static class AttachmentMessages
{
    /// <summary>Query for one encrypted piece. A negative number requests only the piece counts. The response is <see cref="Held"/>.</summary>
    internal sealed record GetPiece(int Number) : IObjectQuery
    {
        public object Answer(ReplicatedObject target, DagVersion at)
        {
            if (target is not AttachmentObject file) return new Reject(RejectCode.BadCiphertext, $"object {target.Id} is not an attachment");
            int storedPieces = at.Tips[^1];
            if (Number < 0 || Number >= storedPieces) return new Held(file.PieceCount, storedPieces, null);
            return AttachmentPayloads.TryReadPiece(file.Scope.TextOf(Number + 1), out byte[]? ciphertext)
                ? new Held(file.PieceCount, storedPieces, ciphertext)
                : throw new InvalidDataException($"piece {Number} of attachment {file.Id} is unreadable, so the store is damaged");
        }
    }

    /// <summary>
    /// Response with the total number of pieces, the number stored locally, and the requested encrypted piece, or null if that piece is not stored.
    /// </summary>
    internal sealed record Held(int Pieces, int Here, byte[]? Box);
}
