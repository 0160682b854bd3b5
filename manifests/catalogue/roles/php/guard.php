<?php
// Managed by settle. PHP runs this file before each request, as the pool's auto_prepend_file.
// It refuses a script in a directory to which the pool can write, because a visitor may have uploaded the script.
namespace Settle;

// A site that can write to its root updates itself, so its own scripts cannot be told from uploads.
function mayBeUploaded(string $script, string $root): bool
{
    return @is_writable(dirname(@realpath($script) ?: $script)) && !@is_writable($root);
}

// Returns the site's own auto_prepend_file, which this file has replaced, or '' if the site has none.
// As in PHP, the nearest .user.ini wins over the pool's settings, and these win over php.ini.
function findPrependedFile(string $script, string $root): string
{
    $file = $_SERVER['SETTLE_PREPEND'] ?? get_cfg_var('auto_prepend_file');
    for ($directory = dirname($script); ; $directory = dirname($directory)) {
        $path = $directory . '/' . ini_get('user_ini.filename');
        $settings = @is_file($path) ? @parse_ini_string((string) @file_get_contents($path)) : [];
        if (isset($settings['auto_prepend_file'])) {
            return $settings['auto_prepend_file'];
        }
        if ($root === '' || !str_starts_with($directory, rtrim($root, '/') . '/') || $directory === '/') {
            return $file === 'none' ? '' : (string) $file;
        }
    }
}

if (mayBeUploaded($_SERVER['SCRIPT_FILENAME'], $_SERVER['DOCUMENT_ROOT'] ?? '')) {
    error_log("settle: {$_SERVER['SCRIPT_FILENAME']} is not run, because the pool can write to its directory");
    http_response_code(403);
    exit;
}
// The site's file needs the global scope.
$settle_prepended = findPrependedFile($_SERVER['SCRIPT_FILENAME'], $_SERVER['DOCUMENT_ROOT'] ?? '');
if ($settle_prepended !== '') {
    require $settle_prepended;
}
unset($settle_prepended);
