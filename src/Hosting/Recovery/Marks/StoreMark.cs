using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Hhs.Model.Identity;
using Hhs.Model.Types.Sealed;

namespace Hhs.Hosting;

/// <summary>Says how far a server's store had come. A store that lacks a mark is older than the device that shows it.</summary>
/// <param name="Line">Names one run of one instance. A restored server writes on a new line, so it never catches up with a lost mark.</param>
/// <param name="Time">The time of the mark. It rises with each mark of a line.</param>
/// <param name="Devices">The devices that were last active on the line. The backup may not know them.</param>
internal sealed record StoreMark(string Line, DateTimeOffset Time, IReadOnlyList<AwaitedDevice> Devices);

/// <summary>Encrypts and authenticates marks with keys from the server's identity. Any thread may call this class.</summary>
internal sealed class MarkCipher(SecretKey server)
{
    private readonly byte[] _key = new MemberSecret(server).Derive("mark"), _nonceKey = new MemberSecret(server).Derive("mark nonce");

    public string Encrypt(StoreMark mark)
    {
        var devices = mark.Devices.Select(device => device.HasLeft ? $" -{device.Id}" : $" {device.Id}");
        byte[] plain = Encoding.UTF8.GetBytes($"{mark.Line} {mark.Time.UtcTicks}{string.Concat(devices)}");
        byte[] bytes = new byte[HeaderBytes + plain.Length];
        // The nonce depends on the text, so it repeats only for an equal mark.
        HMACSHA256.HashData(_nonceKey, plain).AsSpan(0, NonceBytes).CopyTo(bytes);
        using var cipher = new AesGcm(_key, TagBytes);
        cipher.Encrypt(bytes.AsSpan(0, NonceBytes), plain, bytes.AsSpan(HeaderBytes), bytes.AsSpan(NonceBytes, TagBytes));
        return Base64Url.EncodeToString(bytes);
    }

    /// <summary>Returns the mark, or null if this server has not issued the text.</summary>
    public StoreMark? Decrypt(string text)
    {
        if (!Base64Url.IsValid(text, out int length) || length <= HeaderBytes) return null;
        byte[] plain = new byte[length - HeaderBytes];
        try
        {
            byte[] bytes = Base64Url.DecodeFromChars(text);
            using var cipher = new AesGcm(_key, TagBytes);
            cipher.Decrypt(bytes.AsSpan(0, NonceBytes), bytes.AsSpan(HeaderBytes), bytes.AsSpan(NonceBytes, TagBytes), plain);
        }
        catch (Exception failure) when (failure is CryptographicException or FormatException)
        {
            return null;
        }
        string[] parts = Encoding.UTF8.GetString(plain).Split(' ');
        var devices = parts.Skip(2).Select(id => new AwaitedDevice(id.TrimStart('-')) { HasLeft = id[0] == '-' });
        return new(parts[0], RecoveryState.ParseTime(parts[1]), [.. devices]);
    }

    private const int NonceBytes = 12, TagBytes = 16, HeaderBytes = NonceBytes + TagBytes;
}
