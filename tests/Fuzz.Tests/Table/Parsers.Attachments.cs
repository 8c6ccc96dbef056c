using System.Text;
using Hhs.Actors.Attachments;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Tests.Types;
using Hhs.Model.Types;

namespace Hhs.Fuzz.Tests;

internal static partial class Parsers
{
    private static IEnumerable<Parser> OfAttachments() =>
    [
        new("attachment-reference", ["Attachment.TryRead"], () => Vectors.Objects("attachment", "key"), Json(literal =>
        {
            var found = Attachment.FindIn(literal);
            if (!Attachment.TryRead(literal, out var one)) return Reading.No;
            bool isHarmless = one.SafeName is not ['.' or '-', ..] && !one.SafeName.Any(unit => char.IsControl(unit) || unit is '/' or '\\' or ':')
                && Encoding.UTF8.GetByteCount(one.SafeName) is > 0 and < 250 && !one.SafeType.Contains('+', StringComparison.Ordinal);
            if (!isHarmless || !found.Contains(one)) throw new InvalidOperationException($"{one} of the type {one.SafeType}");
            return Reading.Taken(() => JsonText.Write(one.ToLiteral()), $"{found.Count} {one.SafeType == one.Type} {one.SafeName == one.Name}");
        })) { BytesPerByte = 400, Pace = 10_000 },

        // Listed by a creator who means harm: stores must get the same text back from the bytes of whatever is admitted.
        new("attachment-piece", ["AttachmentPayloads.TryReadPiece"], () => Vectors.Objects("action", "bytes"), Json(literal =>
        {
            var replica = MemoryReplica.Of(AttachmentPayloads.Create(CanonicalJson.Hash(literal).ToBytes()));
            var judgement = replica.Admit(Entry.Make(literal, replica.Log.Frontier));
            byte[] text = JsonText.Write(literal);
            bool isRead = AttachmentPayloads.TryReadPiece(text, out byte[]? box) && PieceJson.Of(box).Span.SequenceEqual(text);
            if (isRead != judgement is Judgement.Admitted) throw new InvalidOperationException($"read: {isRead}, and {judgement}");
            return judgement is Judgement.Refused(var why) ? Reading.Refused(why) : Reading.Taken(() => text, $"{box!.Length % 3}");
        })) { BytesPerByte = 400, BytesFree = 1 << 20, Pace = 10_000 },
    ];
}
