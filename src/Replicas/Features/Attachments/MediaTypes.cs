namespace Hhs.Replicas;

/// <summary>Media types of attachments: guessing a type from a file name, and restricting it to types that cannot run a script.</summary>
internal static class MediaTypes
{
    /// <summary>Returns the media type for a file name's extension, or null if the extension is unknown.</summary>
    public static string? FromFileName(string name) => name.LastIndexOf('.') is var dot and >= 0 ? FromExtension(name[(dot + 1)..].ToUpperInvariant()) : null;

    /// <summary>
    /// Returns the media type without its parameters if a browser only displays or plays it. Otherwise returns <c>application/octet-stream</c>.
    /// </summary>
    public static string Safe(string? type)
    {
        string bare = string.Concat((type ?? "").Split(';')[0].Trim().Select(unit => char.IsAsciiLetterUpper(unit) ? (char)(unit | 0x20) : unit));
        return bare.Split('/') switch
        {
            ["image", "jpeg" or "png" or "gif" or "webp" or "avif"] => bare,
            // Allow only letters, digits, '-' and '.' in the subtype.
            // With a '+', a browser would treat "video/x+xml" as a document, which can run scripts.
            // With a comma, it would read "video/x,text/html" as a list and use the last type.
            ["audio" or "video", { Length: > 0 } format] when format.All(unit => char.IsAsciiLetterOrDigit(unit) || unit is '-' or '.') => bare,
            _ => "application/octet-stream",
        };
    }

    private static string? FromExtension(string extension) => extension switch
    {
        "JPG" or "JPEG" => "image/jpeg",
        "PNG" => "image/png",
        "GIF" => "image/gif",
        "WEBP" => "image/webp",
        "AVIF" => "image/avif",
        "HEIC" => "image/heic",
        "SVG" => "image/svg+xml",
        "MP3" => "audio/mpeg",
        "M4A" => "audio/mp4",
        "AAC" => "audio/aac",
        "OGG" or "OGA" or "OPUS" => "audio/ogg",
        "WAV" => "audio/wav",
        "FLAC" => "audio/flac",
        "MP4" or "M4V" => "video/mp4",
        "MOV" => "video/quicktime",
        "WEBM" => "video/webm",
        "PDF" => "application/pdf",
        "ZIP" => "application/zip",
        "JSON" => "application/json",
        "TXT" => "text/plain",
        "CSV" => "text/csv",
        "HTML" or "HTM" => "text/html",
        _ => null,
    };
}
