using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Hhs.EntityFrameworkCore;

/// <summary>The two values with which a conflict in a column began. The user's next edits are merged with them, so that they count as one edit.</summary>
/// <remarks>
/// The receipt of the last merge has them encrypted, because values can be personal data. The key is made from the value that she wrote and the merged one.
/// So only a write that has seen the first, and still finds the second in the table, can read them.
/// </remarks>
/// <param name="Seen">The value that the user saw before her first edit.</param>
/// <param name="Stored">The value that the table had before her first edit.</param>
internal sealed record MergeBase(object? Seen, object? Stored)
{
    /// <summary>Returns the beginning of a column's entry in <see cref="HhsWrite.Hashes"/>.</summary>
    public static string PrefixOf(RowColumn column) => $"{Hashes.Of("merge", column.JsonName):N}:";

    public static byte[] KeyOf(DeviceWrite write, RowColumn column, JsonElement written, object? merged)
    {
        var change = write.Change;
        return Hashes.Of("merge", change.Name, change.Key, change.UserId, written.GetRawText(), column.Format.ToJson(merged)?.ToJsonString()).ToByteArray();
    }

    /// <summary>Returns null if the entry has another key, or if its values no longer fit the column.</summary>
    public static MergeBase? Decrypt(RowColumn column, string entry, byte[] key)
    {
        byte[] bytes = Convert.FromBase64String(entry[PrefixOf(column).Length..]);
        byte[] json = new byte[bytes.Length - HeadBytes];
        using var aes = new AesGcm(key, TagBytes);
        try
        {
            aes.Decrypt(bytes.AsSpan(0, NonceBytes), bytes.AsSpan(HeadBytes), bytes.AsSpan(NonceBytes, TagBytes), json);
        }
        catch (AuthenticationTagMismatchException)
        {
            return null;
        }
        var values = JsonElement.Parse(json);
        return column.Format.TryConvert(values[0], out object? seen) && column.Format.TryConvert(values[1], out object? stored) ? new(seen, stored) : null;
    }

    /// <summary>Returns the entry for a receipt. It has no space.</summary>
    public string Encrypt(RowColumn column, byte[] key)
    {
        byte[] json = Encoding.UTF8.GetBytes(new JsonArray(column.Format.ToJson(Seen), column.Format.ToJson(Stored)).ToJsonString());
        byte[] bytes = new byte[HeadBytes + json.Length];
        RandomNumberGenerator.Fill(bytes.AsSpan(0, NonceBytes));
        using var aes = new AesGcm(key, TagBytes);
        aes.Encrypt(bytes.AsSpan(0, NonceBytes), json, bytes.AsSpan(HeadBytes), bytes.AsSpan(NonceBytes, TagBytes));
        return PrefixOf(column) + Convert.ToBase64String(bytes);
    }

    /// <summary>Merges the user's latest value. The app's function runs only if both sides have changed the column.</summary>
    public object? Merge(RowColumn column, object? written)
    {
        if (column.Format.AreEqual(Seen, written)) return Stored;
        if (!column.Format.IsNumber && column.Format.AreEqual(Stored, written)) return Stored;
        // The function may change a list in place.
        return column.Merge!(RowCopy.SnapshotOf(column.Property, Seen), RowCopy.SnapshotOf(column.Property, Stored), written);
    }

    private const int NonceBytes = 12;
    private const int TagBytes = 16;
    private const int HeadBytes = NonceBytes + TagBytes;
}
