using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Types;
using Hhs.Model.Types.Attachments;

namespace Hhs.Actors.Objects;

/// <summary>Questions for an attachment's object.</summary>
internal static class AttachmentMessages
{
    /// <summary>A sealed piece, or with a negative number the counts alone; answers <see cref="Held"/>.</summary>
    internal sealed record GetPiece(int Number) : IObjectQuery
    {
        public object Answer(ReplicatedObject target, DagVersion at)
        {
            if (target is not AttachmentObject file) return new Reject(RejectCode.BadCiphertext, $"object {target.Id} is no attachment");
            int here = at.Tips[^1];
            if (Number < 0 || Number >= here) return new Held(file.Pieces, here, null);
            return AttachmentPayloads.TryReadPiece(file.Scope.TextOf(Number + 1), out byte[]? box)
                ? new Held(file.Pieces, here, box)
                : throw new InvalidDataException($"piece {Number} of attachment {file.Id} is unreadable, so the store is damaged");
        }
    }

    /// <summary>Number of pieces in all, and of those that are here; the piece that was asked for, if it is among them.</summary>
    internal sealed record Held(int Pieces, int Here, byte[]? Box);
}
