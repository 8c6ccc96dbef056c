using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Hhs.Login;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Encrypts and authenticates the tokens that devices carry for a server. A text that this server has not made decrypts to null.</summary>
/// <remarks>
/// The keys are derived from the server's identity, so a restored server and all instances of a cluster have them. Each purpose has its own keys.
/// The nonce is an HMAC of the message, so no state is needed, and only equal messages share a nonce. Any thread may call this class.
/// </remarks>
internal sealed class TokenCipher(SecretKey server)
{
    private readonly Lock _markLock = new();

    private Keys MarkKeys => field ??= Derive("mark");

    // Each receiver of a change gets a mark, and creating these two takes longer than using them. They need _markLock.
    private AesGcm MarkCipher => field ??= new(MarkKeys.Cipher, TagBytes);

    private IncrementalHash MarkMac => field ??= IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, MarkKeys.Nonce);

    private Keys DecisionKeys => field ??= Derive("decision");

    public string Encrypt(Decision decision) => Seal(DecisionKeys, decision.ToBytes());

    public string Encrypt(DecisionDigest digest) => Seal(DecisionKeys, digest.ToBytes());

    public string Encrypt(string name, GenerationHistory record) => Seal(GenerationKeysOf(name), record.ToBytes());

    // Records and digests differ in length, so neither can pass for the other.
    public Decision? DecryptRecord(string text) => Open(DecisionKeys, text) is { Length: Decision.SizeBytes } bytes ? Decision.Read(bytes) : null;

    public DecisionDigest? DecryptDigest(string text) =>
        Open(DecisionKeys, text) is { } bytes && bytes.Length == DecisionDigest.SizeBytes ? DecisionDigest.Read(bytes) : null;

    public GenerationHistory? DecryptGeneration(string name, string text) =>
        Open(GenerationKeysOf(name), text) is { } bytes ? GenerationHistory.Read(bytes) : null;

    // Released devices hold marks in this layout: the nonce, the tag and the ciphertext of AES-GCM, in Base64Url.
    public string Encrypt(StoreMark mark)
    {
        byte[] message = mark.ToBytes(), token = new byte[Overhead + message.Length];
        Span<byte> mac = stackalloc byte[HMACSHA256.HashSizeInBytes];
        lock (_markLock)
        {
            MarkMac.AppendData(message);
            MarkMac.GetHashAndReset(mac);
            mac[..NonceBytes].CopyTo(token);
            MarkCipher.Encrypt(token.AsSpan(..NonceBytes), message, token.AsSpan(Overhead..), token.AsSpan(NonceBytes..Overhead));
        }
        return Base64Url.EncodeToString(token);
    }

    public StoreMark? DecryptMark(string text)
    {
        if (!Base64Url.IsValid(text, out int length) || length <= Overhead) return null;
        try
        {
            byte[] token = Base64Url.DecodeFromChars(text), message = new byte[length - Overhead];
            using var cipher = new AesGcm(MarkKeys.Cipher, TagBytes);
            cipher.Decrypt(token.AsSpan(..NonceBytes), token.AsSpan(Overhead..), token.AsSpan(NonceBytes..Overhead), message);
            return StoreMark.Parse(message);
        }
        catch (Exception failure) when (failure is CryptographicException or FormatException)
        {
            return null;
        }
    }

    // All other tokens have the nonce, the ciphertext and the tag of ChaCha20-Poly1305, in Base64.
    private static string Seal(Keys keys, byte[] message)
    {
        byte[] token = NewToken(keys, message);
        using var cipher = CipherBox.Create(keys.Cipher);
        cipher.Seal(token.AsSpan(..NonceBytes), message, token.AsSpan(NonceBytes..));
        return Convert.ToBase64String(token);
    }

    private static byte[]? Open(Keys keys, string text)
    {
        byte[] token = new byte[text.Length];
        if (!Convert.TryFromBase64String(text, token, out int length) || length <= Overhead) return null;
        byte[] message = new byte[length - Overhead];
        using var cipher = CipherBox.Create(keys.Cipher);
        return cipher.TryOpen(token.AsSpan(..NonceBytes), token.AsSpan(NonceBytes..length), message) ? message : null;
    }

    private static byte[] NewToken(Keys keys, byte[] message) =>
        [.. HMACSHA256.HashData(keys.Nonce, message).AsSpan(..NonceBytes), .. new byte[message.Length + TagBytes]];

    private Keys GenerationKeysOf(string name) => Derive("generation", Encoding.UTF8.GetBytes(name));

    private Keys Derive(string purpose, params ReadOnlySpan<byte[]> data) =>
        new(new MemberSecret(server).Derive(purpose, data), new MemberSecret(server).Derive($"{purpose} nonce", data));

    private sealed record Keys(byte[] Cipher, byte[] Nonce);

    private const int NonceBytes = 12, TagBytes = CipherBox.Overhead, Overhead = NonceBytes + TagBytes;
}
