namespace Hhs.Actors.Attachments;

/// <summary>Media types of attachments: guessed from names, and reduced to those that run no script.</summary>
internal static class MediaTypes
{
    /// <summary>The type that a name's ending stands for; null for an unknown ending.</summary>
    public static string? Of(string name) => name.LastIndexOf('.') is var dot and >= 0 ? OfEnding(name[(dot + 1)..].ToUpperInvariant()) : null;

    /// <summary>A type without its parameters, if a browser only shows or plays it; else that of plain bytes.</summary>
    public static string Safe(string? type)
    {
        string bare = string.Concat((type ?? "").Split(';')[0].Trim().Select(unit => char.IsAsciiLetterUpper(unit) ? (char)(unit | 0x20) : unit));
        return bare.Split('/') switch
        {
            ["image", "jpeg" or "png" or "gif" or "webp" or "avif"] => bare,
            // No plus: browsers read every type that ends in +xml as a document. No comma: they take the last type of a list.
            ["audio" or "video", { Length: > 0 } format] when format.All(unit => char.IsAsciiLetterOrDigit(unit) || unit is '-' or '.') => bare,
            _ => "application/octet-stream",
        };
    }

    private static string? OfEnding(string ending) => ending switch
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
